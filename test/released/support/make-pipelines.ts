import { once } from 'node:events'
import { mkdirSync, statSync } from 'node:fs'
import { type AddressInfo, connect, createServer } from 'node:net'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { pack, pathsIn } from './archive.ts'
import { type Build, mustRun } from './petrel.ts'

const GATEWAY_PORT = 9_861
/** Long enough for the nodes to store everything that reached the gateway. */
const SETTLE_MS = 8_000

/**
 * A pipeline that was killed during an upload. Only the first part of the upload reached the gateway, and one of the two
 * workers was frozen meanwhile, so the broker's log holds unacknowledged batches.
 */
export async function makePipeline(build: Build, release: string, name: string, size: string): Promise<void> {
  const folder = join(release, name)
  mkdirSync(folder)
  mustRun(build, folder, `data ${name} --out input ${size}`)
  mustRun(build, folder, `compute ${name} --data input --results expected`)
  const files = pathsIn(join(folder, 'input')).filter((path) => path.endsWith('.csv'))
  const inputBytes = files.reduce((sum, path) => sum + statSync(join(folder, 'input', path)).size, 0)
  const cluster = build.start(
    folder,
    `up ${name} --directory cluster --no-restart --base-port ${GATEWAY_PORT}`.split(' '),
  )
  const output = await cluster.says(/(?:[^]*?process \d+\n){4}/)
  const pids = new Map([...output.matchAll(/^(\S+) .*process (\d+)$/gm)].map(([, id, pid]) => [id!, Number(pid)]))
  await setTimeout(SETTLE_MS)
  const proxy = createServer((socket) => {
    const gateway = connect(GATEWAY_PORT, '127.0.0.1')
    let leftBytes = Math.floor(inputBytes * 0.45)
    socket.on('data', (bytes: Buffer) => {
      // The session is open once batches arrive.
      if (bytes.length > 500) process.kill(pids.get('worker-2')!, 'SIGSTOP')
      gateway.write(bytes.subarray(0, leftBytes))
      leftBytes = Math.max(0, leftBytes - bytes.length)
      if (leftBytes === 0) proxy.emit('cut')
    })
    gateway.pipe(socket)
    // Both ends are about to be killed.
    for (const end of [socket, gateway]) end.on('error', () => end.destroy()).unref()
    proxy.close()
  })
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  const { port } = proxy.address() as AddressInfo
  const client = build.start(
    folder,
    `client ${name} --data input --results results --address 127.0.0.1:${port}`.split(' '),
  )
  try {
    await once(proxy, 'cut', { signal: AbortSignal.timeout(60_000) })
    await setTimeout(SETTLE_MS)
  } finally {
    await client.interrupt('SIGKILL')
    for (const pid of pids.values()) process.kill(pid, 'SIGKILL')
    await cluster.interrupt()
  }
  pack(folder)
}
