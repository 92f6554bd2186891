// Keeps writing with node-postgres. Client describes the markers and the output.
const { setTimeout: sleep } = require('node:timers/promises');

// BEGIN DEFAULTS
const pg = require('pg');

const pool = new pg.Pool({ connectionString: 'postgresql://app@primary.maindb.example.com:5432/app?sslmode=no-verify' });
pool.on('error', console.error).on('connect', client => client.on('error', console.error));
// END DEFAULTS

async function work() {
  for (;; await sleep(200)) {
    let client;
    try {
      client = await pool.connect();
      await client.query('BEGIN');
      await client.query('INSERT INTO written VALUES ($1)', ['node-postgres']);
      await client.query('COMMIT');
      console.log('ok');
    } catch (failure) {
      console.log('failed', failure.message);
      await client?.query('ROLLBACK').catch(console.error);
    } finally {
      client?.release();
    }
  }
}

work();
work();
