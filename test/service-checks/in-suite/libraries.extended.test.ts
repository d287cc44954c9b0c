import { join } from 'node:path'
import { createConnection } from 'mysql2/promise'
import { describe, expect, test, vi } from 'vitest'
import { MongoClient } from 'mongodb'
import { describeFixes } from '../../../service-checks/reports/operations/library-fixes.ts'
import { sharedServer, startMongodb, startMysql, startPostgres } from '../../support/real-databases.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { PASSWORD, sql, startPetrel, summaryOf } from './support.ts'

/** An installed copy of `.ci/libraries`. Set by `.ci/extended libraries`. */
const PROJECT = process.env['PETREL_TEST_LIBRARY_PROJECT']

const BUG_COUNTS = { postgres: 7, mysql: 6, sqlite: 5, mongodb: 5 }
type Store = keyof typeof BUG_COUNTS

const SQL_LIBRARIES = ['prisma', 'drizzle', 'typeorm', 'sequelize', 'knex']
const pairWith = (store: Store, names: string[]) => names.map((name) => [name, store] as const)
const STACKS = [
  ...pairWith('postgres', SQL_LIBRARIES),
  ...pairWith('mysql', SQL_LIBRARIES),
  ...pairWith('sqlite', ['drizzle', 'typeorm', 'knex']),
  ...pairWith('mongodb', ['mongoose', 'mongoose7', 'mongoose5']),
]

async function startReplicaSet() {
  const url = `${await startMongodb('--replSet', 'rs')}/?directConnection=true`
  const client = new MongoClient(url)
  await client.db('admin').command({ replSetInitiate: {} })
  await vi.waitUntil(async () => (await client.db('admin').command({ hello: 1 }))['isWritablePrimary'], 60_000)
  await client.close()
  return url
}

async function check(file: string, name: string, variables: Record<string, string>) {
  return summaryOf(await startPetrel(PROJECT!, ['test', '--json', '--', 'node', file, name], variables).ended)
}

describe.runIf(PROJECT)('petrel test', { timeout: 600_000 }, () => {
  const server = sharedServer(() => startPostgres(PASSWORD))
  const mysql = sharedServer(startMysql)
  const replicaSet = sharedServer(startReplicaSet)

  async function createDatabase(name: string) {
    await sql(`${server()}/postgres`, `CREATE DATABASE ${name}`)
    return `${server()}/${name}`
  }

  async function prepareStore(store: Store, name: string) {
    if (store === 'postgres') return await createDatabase(name)
    if (store === 'mongodb') return replicaSet().replace('?', `${name}?`)
    if (store === 'sqlite') return join(temporaryFolder({}), 'data.db')
    const connection = await createConnection(mysql())
    await connection.query(`CREATE DATABASE ${name}`)
    await connection.end()
    return `${mysql()}/${name}`
  }

  test.each(STACKS)('prints fixes that work with %s on %s', async (name, store) => {
    const DATABASE_URL = await prepareStore(store, name)
    const { record, stderr } = await check('service.mjs', name, { DATABASE_URL })
    expect({ findings: record.findings.length, stderr }).toEqual({ findings: BUG_COUNTS[store], stderr })

    const snippets: Record<string, string | undefined> = {}
    for (const finding of record.findings) {
      const route = finding.trial.operations[0]!
      const fix = describeFixes(finding)[route === 'POST /lock' ? 1 : 0]!
      snippets[route] = fix.code ?? /the error with (.+) and do/.exec(fix.sentence)?.[1]
      expect(finding.fixes.join()).toContain(snippets[route])
      for (const { source } of finding.cause!.steps) expect(source?.code).toMatch(/await /)
    }
    const fixed = await check('service.mjs', name, { DATABASE_URL, SNIPPETS: JSON.stringify(snippets) })
    expect([fixed.code, fixed.findings, fixed.record.problems]).toEqual([0, [], []])
  })

  test.concurrent.each(['express', 'express4', 'fastify', 'hono', 'koa', 'nest'])(
    'passes, and lists the untested routes of %s',
    async (name) => {
      const { code, record } = await check('frameworks.mjs', name, { DATABASE_URL: await createDatabase(name) })
      expect([code, record.routeCoverage]).toEqual([0, { declared: 2, unreached: ['DELETE /api/notes/:id'] }])
    },
  )
})
