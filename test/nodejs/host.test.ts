import { expect, test } from 'vitest'
import type { Fault } from '../../sim/faults/faults.ts'
import { output, run } from './support/programs.ts'

test('a connection or datagram within a host comes from the address of its interface', async () => {
  const n1 = `
    import dgram from 'node:dgram'
    import { once } from 'node:events'
    import net from 'node:net'
    const server = net.createServer().listen(1, '0.0.0.0')
    const receiver = dgram.createSocket('udp4').bind(2)
    for (const host of ['n1', 'localhost']) {
      net.connect(1, host)
      const [socket] = await once(server, 'connection')
      dgram.createSocket('udp4').send('hello', 2, host)
      const [, sender] = await once(receiver, 'message')
      console.log(socket.remoteAddress, socket.localAddress, sender.address)
    }`
  expect(output(await run({ n1 }))).toEqual(['10.0.0.1 10.0.0.1 10.0.0.1', '127.0.0.1 127.0.0.1 127.0.0.1'])
})

const IDENTITY = `
  import { readFileSync, readlinkSync } from 'node:fs'
  const stat = readFileSync('/proc/' + readlinkSync('/proc/self') + '/stat', 'utf8').split(' ')
  const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()
  console.log(boot, readlinkSync('/proc/self/ns/pid'), stat[21], stat[0] === String(process.pid))
  setInterval(() => {}, 1000)`

test.each([
  { kind: 'kill', isContainer: false, changed: ['start'] },
  { kind: 'kill', isContainer: true, changed: ['namespace', 'start'] },
  { kind: 'power-loss', isContainer: false, changed: ['boot', 'start'] },
] as const)('after a $kill, /proc has another $changed (container: $isContainer)', async (row) => {
  const faults: Fault[] = [{ id: 1, kind: row.kind, node: 'n1', atMs: 100, restartAfterMs: 100 }]
  const world = await run({ n1: IDENTITY }, { faults, options: { isContainer: row.isContainer } })
  const [before, after] = output(world).map((line) => line.split(' '))
  expect(['boot', 'namespace', 'start'].filter((_, index) => before![index] !== after![index])).toEqual(row.changed)
  expect(after![3]).toBe('true')
})

test('/proc shows a child process until it ends', async () => {
  const n1 = `
    import { spawn } from 'node:child_process'
    import { existsSync } from 'node:fs'
    const child = spawn(process.execPath, ['-e', 'setTimeout(() => {}, 100)'])
    const report = () => console.log(existsSync('/proc/' + child.pid + '/stat'))
    child.on('spawn', report).on('exit', report)`
  expect(output(await run({ n1 }))).toEqual(['true', 'false'])
})

test.each([
  ['TCP', `import net from 'node:net'; net.createServer().listen(1); net.connect(1).write(process.argv[2])`],
  ['UDP', `import dgram from 'node:dgram'; dgram.createSocket('udp4').send(process.argv[2], 1)`],
])('the trace hash covers the bytes of %s', async (_name, n1) => {
  const hashWith = async (status: string) => (await run({ n1 }, { options: { arguments: [status] } })).hash.hex
  const first = await hashWith('503')
  expect(await hashWith('503')).toBe(first)
  expect(await hashWith('504')).not.toBe(first)
})
