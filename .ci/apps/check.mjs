// Usage, after copying this file into an application's folder: node check.mjs [RUNS]
// The application must write and read through its API, and do so again after faults.
import assert from 'node:assert/strict'
import { simulation } from 'petrel/testing'

const { services, logIn, write, read } = await import('./trial.mjs')
const runs = Number(process.argv[2] ?? 3)

function client(headers) {
  return async (path, body, method = body ? 'POST' : 'GET') => {
    const response = await fetch(`http://app:3000${path}`, {
      method,
      headers: { 'content-type': 'application/json', ...headers },
      ...(body && { body: JSON.stringify(body) }),
      signal: AbortSignal.timeout(90_000),
    })
    const text = await response.text()
    assert.ok(response.ok, `${path}: ${response.status} ${text.slice(0, 400)}`)
    return { text, headers: response.headers }
  }
}

// Several of the applications crash when they lose their database, which is not what this checks.
const app = { ready: 3000, restartOnCrash: true, ...services.app }
const { resourceUsage } = process
const usage = []
await simulation({ name: 'trial', services: { ...services, app }, runs }, async (sim) => {
  const call = client(await logIn?.(client()))
  const mustHave = async (name) => assert.match((await read(call, name)).text, new RegExp(name))
  await write(call, 'albatross')
  await mustHave('albatross')
  await sim.withFaults(() => write(call, 'booby').catch(() => {}))
  await sim.settle()
  await sim.eventually(() => mustHave('albatross'), { timeout: '5m' })
  usage.push(resourceUsage())
})
// The count includes the runs that are made twice to check that they repeat.
for (const [index, { maxRSS, userCPUTime, systemCPUTime }] of usage.entries())
  if (index === 0 || index % 20 === 19 || index === usage.length - 1)
    console.log(`run ${index + 1}: ${Math.round((userCPUTime + systemCPUTime) / 1e6)} CPU s, peak ${maxRSS >> 10} MiB`)
