// Keeps writing with go-redis. SentinelApplications describes the environment.
package main

import (
	"context"
	"log"
	"os"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
)

func main() {
	password := os.Getenv("PASSWORD")
	options := redis.FailoverOptions{MasterName: "mymaster", Password: password, SentinelPassword: password}
	for _, name := range strings.Fields(os.Getenv("NAMES")) {
		options.SentinelAddrs = append(options.SentinelAddrs, name+":26379")
	}
	client := redis.NewFailoverClient(&options)
	for range time.Tick(500 * time.Millisecond) {
		if err := client.Set(context.Background(), "go-redis", "wrote", 0).Err(); err != nil {
			log.Print(err)
		}
	}
}
