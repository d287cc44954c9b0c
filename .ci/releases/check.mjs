// Usage, after copying this file and record.mjs into a release's folder: node check.mjs [record | check]
// Records the release's serial script on a running server, checks the journeys as they are, and looks for its known bugs.
import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { checkJourneys, mongodb, postgres } from 'petrel/testing'

const { store = 'postgres', port, env, migrate, server, bugs, routes, budget = '5m' } = await import('./release.mjs')
const [onlyStep] = process.argv.slice(2)
const SCHEMA_FILE = 'schema.sql'

function record() {
  const database = `release_${process.pid}`
  const serverUrl = process.env[store === 'postgres' ? 'POSTGRES_URL' : 'MONGODB_URL']
  const url = `${serverUrl}/${database}`
  const run = (command, ...parameters) =>
    execFileSync(command, parameters, { env: { ...process.env, ...env(url) }, stdio: 'inherit' })
  if (store === 'postgres') run('psql', `${serverUrl}/postgres`, '-c', `CREATE DATABASE ${database}`)
  if (migrate !== undefined) run('node', migrate.run, ...(migrate.arguments ?? []))
  if (store === 'postgres') {
    const dump = execFileSync('pg_dump', ['--no-owner', '--no-acl', '--inserts', url], { maxBuffer: Infinity })
    // Lines with a backslash are commands for psql.
    writeFileSync(SCHEMA_FILE, String(dump).replaceAll(/^\\(?:un)?restrict .*$/gm, ''))
  }
  run('node', 'node_modules/petrel/bin/petrel.js', 'record', '--no-check', '--', 'node', 'record.mjs')
}

async function check() {
  const isSql = store === 'postgres'
  const db = isSql ? postgres({ schema: readFileSync(SCHEMA_FILE, 'utf8') }) : mongodb()
  const api = { ...server, env: env(isSql ? 'postgres://postgres@db/postgres' : 'mongodb://db/test'), ready: port }
  const beganMs = performance.now()
  const timeBudget = process.env.TIME_BUDGET ?? budget
  const options = { services: { db, api }, journeys: 'journeys/', routes, timeBudget }
  const error = await checkJourneys(options).catch((thrown) => thrown)
  console.log(error?.message ?? 'The check has passed.')
  // A finding has an entry for each race or fault with its cause.
  const entries = (error?.findings ?? []).flatMap(({ known }) => known)
  for (const [name, pattern] of Object.entries(bugs)) {
    const entry = entries.find((one) => pattern.test(one))
    console.log(entry === undefined ? `MISSED ${name}` : `found ${name}: ${entry}`)
    if (entry === undefined) process.exitCode = 1
  }
  const { user, system } = process.cpuUsage()
  const seconds = Math.round((performance.now() - beganMs) / 1000)
  console.log(`${seconds} s, and ${Math.round((user + system) / 1e6)} CPU s without the database`)
}

if (onlyStep !== 'check') record()
if (onlyStep !== 'record') await check()
