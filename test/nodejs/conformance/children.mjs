import { exec, execFile, execFileSync, fork, spawn, spawnSync } from 'node:child_process'
import cluster from 'node:cluster'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { text } from 'node:stream/consumers'
import { promisify } from 'node:util'
import { Worker } from 'node:worker_threads'
import { eventsOf, tried } from './support/tell.mjs'

await tried('absent', () => promisify(execFile)('absent-tool', ['x']))
await tried('absent, synchronously', () => spawnSync('absent-tool').error.code)
await tried('absent in a shell', () => promisify(exec)('absent-tool x').catch(({ code }) => code))
await tried('a fallback in a shell', () => promisify(exec)('absent-tool x 2>/dev/null || echo "not known"'))
await tried('absent socket', () => once(connect('absent.sock'), 'connect'))
const upper = `console.log(require('fs').readFileSync(0, 'utf8').toUpperCase(), process.argv[1])`
await tried('synchronous', () => execFileSync(process.execPath, ['-e', upper, 'b'], { input: 'a', encoding: 'utf8' }))

const piped = spawn(process.execPath, ['-e', 'process.stdin.pipe(process.stdout); process.exitCode = 3'])
piped.stdin.end('é')
console.log(await Promise.all([text(piped.stdout), once(piped, 'close')]))

writeFileSync('echo.cjs', `process.on('message', (message) => process.send([message, process.argv[2], process.env.A]))`)
for (const end of ['disconnect', 'kill']) {
  const child = fork('echo.cjs', ['argument'], { env: { A: 1 } })
  child.send(new Date(0))
  console.log((await once(child, 'message'))[0])
  child[end]()
  console.log(end, await once(child, 'exit'))
}

const thread = (source, options) =>
  new Worker(`const { parentPort, workerData } = require('worker_threads'); ${source}`, { eval: true, ...options })
for (const source of [
  'parentPort.postMessage(1)',
  'process.exit(4)',
  // As a worker pool does with a task that fails.
  'try { process.exit(5) } catch (error) { parentPort.postMessage(error) }',
  `throw Object.assign(new Error(), { code: 'X' })`,
]) {
  const worker = thread(source)
  const events = eventsOf(worker, ['online', 'message', 'error'])
  console.log(await new Promise((resolve) => worker.on('exit', resolve)), events)
}
const { port1, port2 } = new MessageChannel()
const shared = new Int32Array(new SharedArrayBuffer(4))
const worker = thread(`parentPort.on('message', ({ port }) => port.postMessage(new Set([++workerData[0]])))`, {
  workerData: shared,
})
worker.postMessage({ port: port2 }, [port2])
console.log(
  await once(port1, 'message'),
  shared[0],
  await Promise.all([worker.terminate(), once(port1, 'close').then(() => 'closed')]),
)

const probe = createServer().listen(0)
const { port } = probe.address()
await once(probe.close(), 'close')
writeFileSync(
  'serve.cjs',
  `require('net').createServer((socket) => socket.end('' + require('cluster').worker.id)).listen(${port})`,
)
cluster.setupPrimary({ exec: 'serve.cjs' })
const [first, second] = [cluster.fork(), cluster.fork()]
await Promise.all([once(first, 'listening'), once(second, 'listening')])
const ask = () => text(connect(port, '127.0.0.1'))
console.log([await ask(), await ask()].sort())
console.log(await once(first.disconnect(), 'exit'), first.exitedAfterDisconnect, await ask(), await ask())
second.process.kill('SIGKILL')
console.log(await once(second, 'exit'), second.isDead())
