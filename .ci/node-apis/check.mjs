// Usage: node check.mjs [SERVICE…]
// Each service must answer as on real Node, answer again after faults, and repeat exactly in a second process.
import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, rmSync } from 'node:fs'
import { createServer } from 'node:net'
import { simulation } from 'petrel/testing'

/** What each monitoring tool must send to the collector. */
const EXPORTED = { sentry: 'reported-error', otel: 'instrumentation-express', datadog: 'express.request' }
/** Salts, times, measurements, and which worker is first. */
const VARYING = /(?<=\$)[\w./+]{20,}|(?<=^42 )\d+ [\d.]+|(?<=^worker )\d|^(?:process|nodejs)_.*\n/gm
const all = readdirSync('services').filter((file) => !/^(?:serve|collector|otel-setup)\./.test(file))
const files = process.argv.length > 2 ? process.argv.slice(2) : all

const exportOf = (file) => EXPORTED[file.split('.')[0]]
const peerOf = (file) => (file === 'grpc.cjs' ? file : 'collector.cjs')
const get = async (address) => (await fetch(`http://${address}`, { signal: AbortSignal.timeout(20_000) })).text()
const envOf = (port, peer) => ({
  PORT: String(port),
  PEER: peer,
  OTEL_EXPORTER_OTLP_ENDPOINT: `http://${peer}`,
  OTEL_NODE_RESOURCE_DETECTORS: 'env,host,process',
  DD_TRACE_AGENT_URL: `http://${peer}`,
  DD_INSTRUMENTATION_TELEMETRY_ENABLED: 'false',
  DD_REMOTE_CONFIGURATION_ENABLED: 'false',
  DD_CRASHTRACKING_ENABLED: 'false',
})

async function retried(work, triesLeft = 600) {
  try {
    return await work()
  } catch (error) {
    if (triesLeft === 0) throw error
    await new Promise((resolve) => setTimeout(resolve, 200))
    return await retried(work, triesLeft - 1)
  }
}

function ask(file, api, peer) {
  return retried(async () => {
    const answer = await get(api)
    assert.doesNotMatch(answer, /^Error/)
    if (!exportOf(file)) return { answer }
    const exported = await get(`${peer}/seen`)
    assert.ok(exported.includes(exportOf(file)), `${file} exported nothing`)
    return { answer, exported }
  })
}

async function simulate(file) {
  const env = envOf(3000, 'peer:3000')
  const services = { api: { run: `./services/${file}`, env }, peer: { run: `./services/${peerOf(file)}`, env } }
  const results = []
  await simulation({ name: 'apis', services, runs: 3, onSummary() {} }, async (sim) => {
    results.push(await ask(file, 'api:3000', 'peer:3000'))
    await sim.withFaults(() => sim.allSettled([get('api:3000'), get('api:3000')]))
    results.push({ ...(await ask(file, 'api:3000', 'peer:3000')), atMs: Date.now() })
  })
  return results
}

async function runForReal(file) {
  const servers = [0, 1].map(() => createServer().listen(0, '127.0.0.1'))
  await Promise.all(servers.map((server) => once(server, 'listening')))
  const ports = servers.map((server) => server.address().port)
  await Promise.all(servers.map((server) => once(server.close(), 'close')))
  const [api, peer] = ports.map((port) => `127.0.0.1:${port}`)
  const children = Object.entries({ api: file, peer: peerOf(file) }).map(([HOSTNAME, name], index) =>
    spawn(process.execPath, [`services/${name}`], { env: { HOSTNAME, ...envOf(ports[index], peer) }, stdio: 'ignore' }),
  )
  try {
    return (await ask(file, api, peer)).answer
  } finally {
    for (const child of children) child.kill('SIGKILL')
    rmSync('thumbnail.png', { force: true })
  }
}

const results = {}
for (const file of files) results[file] = await simulate(file)
if (process.env.IS_SECOND) console.log(JSON.stringify(results))
else {
  const options = { env: { ...process.env, IS_SECOND: '1' }, maxBuffer: 2 ** 28 }
  const second = JSON.parse(execFileSync(process.execPath, ['check.mjs', ...files.toReversed()], options))
  for (const file of files) {
    const real = (await runForReal(file)).replace(VARYING, '')
    try {
      for (const { answer } of results[file]) assert.equal(answer.replace(VARYING, ''), real)
      assert.deepEqual(second[file], results[file])
      console.log(`${file}: ${JSON.stringify(real.slice(0, 50))}`)
    } catch (error) {
      console.log(`${file} FAILED: ${error.message.slice(0, 2000)}`)
      process.exitCode = 1
    }
  }
}
