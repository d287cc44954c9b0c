/** Runs `petrel test` on a file of this folder. */
import { cpSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import mysql from 'mysql2/promise'
import { expect } from 'vitest'
import { ROOT } from '../../../support/compiler.ts'
import { temporaryFolder } from '../../../support/temp-folder.ts'
import { sql, startPetrel, summaryOf } from '../support.ts'

export const FAILS = 'has findings'
const ONLY_RACES = ['--trials', 'races']

let databases = 0

/** Returns the URL of a new database on a server. */
export async function createDatabase(serverUrl: string): Promise<string> {
  if (serverUrl.startsWith('redis')) return serverUrl
  const name = `kinds${++databases}`
  if (serverUrl.startsWith('postgres')) await sql(`${serverUrl}/postgres`, `CREATE DATABASE ${name}`)
  if (serverUrl.startsWith('mysql')) {
    const connection = await mysql.createConnection(serverUrl)
    await connection.query(`CREATE DATABASE ${name}`).finally(() => connection.end())
  }
  return `${serverUrl}/${name}`
}

/** Returns, for each route, its obstacle or else its status. */
export async function checkRoutes(
  file: string,
  url: string,
  variables: Record<string, string> = {},
  options: readonly string[] = ONLY_RACES,
): Promise<Record<string, string>> {
  const folder = temporaryFolder({ 'package.json': '{}' })
  cpSync(import.meta.dirname, folder, { recursive: true })
  symlinkSync(process.env['PETREL_TEST_DRIVERS'] ?? join(ROOT, 'node_modules'), join(folder, 'node_modules'))
  const args = ['test', '--json', '--no-rerun', ...options, '--', process.execPath, `${file}.mjs`]
  const { suite, stderr, record } = summaryOf(await startPetrel(folder, args, { STORE_URL: url, ...variables }).ended)
  expect(suite, `${stderr}`).toBe('passed')
  const results = record.routes!.map(({ name, status, gaps }) => {
    const obstacle = gaps.find(({ rival }) => rival === undefined)?.obstacle
    return [name.replace('POST /', ''), obstacle === undefined ? status : `${obstacle.kind}: ${obstacle.subject}`]
  })
  return Object.fromEntries(results)
}
