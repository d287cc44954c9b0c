// Follows the system tutorial with the installed package: it sweeps the job queue, and runs it as real processes.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync } from 'node:fs'
import { check } from './check.mjs'

const MAX_CHARGE_MS = 60_000

mkdirSync('job-queue')
await check('cp node_modules/petrel/examples/job-queue/*.ts job-queue', { exitCode: 0, output: /^$/ })
process.chdir('job-queue')
await check('npx petrel run --runs 100', { exitCode: 0, output: /PASS job-queue/ })
await check('npx petrel run --bug key-per-attempt --bail', { exitCode: 1, output: /VIOLATED no job is charged twice/ })

process.env.PROVIDER_TOKEN = 'secret'
const provider = spawn(process.execPath, ['provider.ts'], { stdio: ['ignore', 'pipe', 'inherit'] })

/** `printed` has the addresses that `petrel up` has chosen. */
async function chargeJob(printed) {
  const [url] = /http:\/\/127\.0\.0\.1:\d+/.exec(printed)
  const charged = once(provider.stdout, 'data', { signal: AbortSignal.timeout(MAX_CHARGE_MS) })
  const request = `-X PUT -d '{"payload":"ten euros"}' ${url}/jobs/first`
  await check(`curl --silent --fail --retry 5 --retry-connrefused ${request}`, { exitCode: 0, output: /created/ })
  assert.match(String(await charged), /charged .*ten euros/)
}

try {
  await check('npx petrel up job-queue --tls', {
    output: /leads in term/,
    runsUntilInterrupted: true,
    meanwhile: chargeJob,
  })
} finally {
  provider.kill()
}
