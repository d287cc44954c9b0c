export const POSTGRES_URL = 'postgres://postgres@db/postgres'
export const MYSQL_URL = 'mysql://root@db/test'
export const MONGODB_URL = 'mongodb://db/test'
export const REDIS_URL = 'redis://db'

export const log = (error) => process.stderr.write(`${error.message}\n`)

/** A failure to connect at startup is left to the supervisor, which restarts the process. */
export function exit(error) {
  log(error)
  process.exit(1)
}

export async function createPool() {
  const { Pool } = await import('pg')
  return new Pool({ connectionString: POSTGRES_URL })
    .on('error', log)
    .on('connect', (client) => client.on('error', log))
}
