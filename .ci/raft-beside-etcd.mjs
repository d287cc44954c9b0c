// Compares raft-kv with etcd over HTTP: three servers each and 32 clients. It needs Linux, a build, and etcd on PATH.
//
//     node .ci/raft-beside-etcd.mjs
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { Agent, request } from 'node:http'
import { loadavg, tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { freePorts } from '../dist/runtime/net/addresses/free-ports.js'

const CLIENTS = 32
const KEYS = 100
const VALUE = 'v'.repeat(64)
const ROUNDS = 3
const ROUND_MS = 4_000
const START_TIMEOUT_MS = 60_000
/** Linux reports CPU time in ticks of this length. */
const TICK_MS = 10
const HOST = '127.0.0.1'
const SERVERS = ['n1', 'n2', 'n3']
const CLI = fileURLToPath(new URL('../dist/cli.js', import.meta.url))

const cwd = mkdtempSync(join(tmpdir(), 'petrel-etcd-'))
const children = []
const base64 = (text) => Buffer.from(text).toString('base64')

function start(command, args) {
  const child = spawn(command, args, { cwd, stdio: 'ignore' })
  children.push({ child, closed: once(child, 'close') })
  return child.pid
}

function call(agent, port, method, path, body) {
  return new Promise((resolve, reject) => {
    const sent = request({ agent, host: HOST, port, method, path }, (response) => {
      let text = ''
      response.on('data', (chunk) => (text += chunk))
      response.on('end', () => (response.statusCode === 200 ? resolve(JSON.parse(text)) : reject(new Error(text))))
    })
    sent.on('error', reject).end(JSON.stringify(body))
  })
}

async function retry(action) {
  const deadlineMs = performance.now() + START_TIMEOUT_MS
  for (;;) {
    try {
      return await action()
    } catch (error) {
      if (performance.now() > deadlineMs) throw error
      await sleep(200)
    }
  }
}

async function startRaft() {
  const [port, ...serverPorts] = await freePorts(1 + SERVERS.length, HOST)
  writeFileSync(join(cwd, 'addresses'), SERVERS.map((id, index) => `${id} ${HOST}:${serverPorts[index]}\n`).join(''))
  execFileSync(process.execPath, [CLI, 'setup', 'raft-kv', '--addresses', 'addresses'], { cwd })
  const pids = SERVERS.map((id) => start(process.execPath, [CLI, 'node', 'raft-kv', id]))
  pids.push(start(process.execPath, [CLI, 'client', 'raft-kv', '--http', String(port)]))
  await retry(() => call(false, port, 'GET', '/api/leader'))
  return {
    name: 'raft-kv',
    pids,
    put: (agent, key) => call(agent, port, 'PUT', `/api/value?key=${key}`, { value: VALUE }),
    get: async (agent, key) => (await call(agent, port, 'GET', `/api/value?key=${key}`)).value,
  }
}

/** Clients ask etcd's leader directly, which saves it a hop. */
async function startEtcd() {
  const ports = await freePorts(2 * SERVERS.length, HOST)
  const urls = ports.map((port) => `http://${HOST}:${port}`)
  const peerUrls = urls.slice(SERVERS.length)
  const cluster = SERVERS.map((id, index) => `${id}=${peerUrls[index]}`).join()
  const pids = SERVERS.map((id, index) =>
    start('etcd', [
      `--name=${id}`,
      `--initial-cluster=${cluster}`,
      `--listen-client-urls=${urls[index]}`,
      `--advertise-client-urls=${urls[index]}`,
      `--listen-peer-urls=${peerUrls[index]}`,
      `--initial-advertise-peer-urls=${peerUrls[index]}`,
    ]),
  )
  const port = await retry(async () => {
    for (const candidate of ports.slice(0, SERVERS.length)) {
      const { header, leader } = await call(false, candidate, 'POST', '/v3/maintenance/status', {})
      if (header.member_id === leader) return candidate
    }
    throw new Error('etcd has no leader.')
  })
  return {
    name: 'etcd',
    pids,
    put: (agent, key) => call(agent, port, 'POST', '/v3/kv/put', { key: base64(key), value: base64(VALUE) }),
    get: async (agent, key) => {
      const { kvs } = await call(agent, port, 'POST', '/v3/kv/range', { key: base64(key) })
      return Buffer.from(kvs[0].value, 'base64').toString()
    },
  }
}

function readCpuMs(pids) {
  const ticks = pids.flatMap((pid) => readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1].split(' ').slice(11, 13))
  return TICK_MS * ticks.reduce((sum, count) => sum + Number(count), 0)
}

async function measure(store, operation) {
  const agent = new Agent({ keepAlive: true })
  const latenciesMs = []
  const cpuBeforeMs = readCpuMs(store.pids)
  const startedMs = performance.now()
  let requests = 0
  const runClient = async () => {
    while (performance.now() - startedMs < ROUND_MS) {
      const sentMs = performance.now()
      const result = await store[operation](agent, `key${requests++ % KEYS}`)
      if (operation === 'get' && result !== VALUE) throw new Error(`${store.name} returned ${result}.`)
      latenciesMs.push(performance.now() - sentMs)
    }
  }
  await Promise.all(Array.from({ length: CLIENTS }, runClient))
  agent.destroy()
  return {
    perSecond: (1000 * requests) / (performance.now() - startedMs),
    p99Ms: quantile(latenciesMs, 0.99),
    cpuMs: (readCpuMs(store.pids) - cpuBeforeMs) / requests,
  }
}

function quantile(values, share) {
  return values.toSorted((left, right) => left - right)[Math.floor(share * values.length)]
}

try {
  process.stdout.write(
    `${execFileSync('etcd', ['--version'], { encoding: 'utf8' }).split('\n')[0]}, load ${loadavg()[0]}\n`,
  )
  const stores = [await startRaft(), await startEtcd()]
  const cases = ['put', 'get'].flatMap((operation) => stores.map((store) => ({ store, operation, rounds: [] })))
  // The first round is a warm-up.
  for (let round = 0; round <= ROUNDS; round++)
    for (const { store, operation, rounds } of cases) rounds.push(await measure(store, operation))
  for (const { store, operation, rounds } of cases) {
    const median = (field) =>
      quantile(
        rounds.slice(1).map((round) => round[field]),
        0.5,
      )
    process.stdout.write(
      `${store.name} ${operation}: ${median('perSecond').toFixed(0)}/s, p99 ${median('p99Ms').toFixed(0)} ms, ${median('cpuMs').toFixed(2)} ms of CPU each\n`,
    )
  }
} finally {
  for (const { child } of children) child.kill('SIGKILL')
  await Promise.all(children.map(({ closed }) => closed))
  rmSync(cwd, { recursive: true })
}
