/** The options that select each engine. An external server runs until the end of the test file. */
import { POSTGRES_BINS, REDIS_BIN } from '../../../support/databases.ts'
import { fileServer, startPostgres, startRedis } from '../../../support/real-databases.ts'

export interface Engine {
  readonly binaries?: string
  readonly server?: string
}

export const externalPostgres = (binaries?: string): Promise<string> => fileServer(() => startPostgres('pw', binaries))
export const externalRedis = (): Promise<string> => fileServer(() => startRedis('pw'))

export async function postgresEngines(): Promise<[name: string, Engine][]> {
  const engines: [string, Engine][] = []
  for (const binaries of POSTGRES_BINS)
    engines.push(
      [`in ${binaries}`, { binaries }],
      [`on an external server from ${binaries}`, { server: await externalPostgres(binaries) }],
    )
  return engines
}

export async function redisEngines(): Promise<[name: string, Engine][]> {
  if (REDIS_BIN === '') return []
  return [
    [`in ${REDIS_BIN}`, { binaries: REDIS_BIN }],
    ['on an external server', { server: await externalRedis() }],
  ]
}
