// Keeps writing with pgx. Client describes the markers and the output.
package main

import (
	"context"
	"fmt"
	"log"
	"net"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sys/unix"
)

// Only the recipe needs these imports.
var _ = []any{net.Dial, syscall.Close, unix.Close}

func main() {
	// BEGIN DEFAULTS
	pool, err := pgxpool.New(context.Background(), "postgresql://app@primary.maindb.example.com:5432/app")
	// END DEFAULTS
	if err != nil {
		log.Fatal(err)
	}
	go work(pool)
	work(pool)
}

func work(pool *pgxpool.Pool) {
	for ; ; time.Sleep(200 * time.Millisecond) {
		if err := pgx.BeginFunc(context.Background(), pool, insert); err != nil {
			fmt.Printf("failed %q\n", err)
		} else {
			fmt.Println("ok")
		}
	}
}

func insert(transaction pgx.Tx) error {
	_, err := transaction.Exec(context.Background(), "INSERT INTO written VALUES ($1)", "pgx")
	return err
}
