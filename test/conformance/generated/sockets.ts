import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate, setTimeout } from 'node:timers/promises'
import { type HostedMachine, hostMachine } from '../../../runtime/host/host-machine.ts'
import { silentLog } from '../../../runtime/log/log.ts'
import { type Addresses, LIMITS, machineOf, PROTOCOL, Sightings, type State } from './machine.ts'
import { type Name, NODES, type Program } from './programs.ts'

/** No stall of the machine may break a stream. */
const NEVER_MS = 600_000
/** Longer than a reconnection delay. Timers fire in order, however slow the machine is. */
const ROUND_MS = LIMITS.backoffMs[1] + 2
/** Loopback delivers within the system call, so a handshake needs turns of the event loop, and no time. */
const TURNS = 20
const QUIET_ROUNDS = 3

/** Runs a program on loopback, and returns what the nodes saw at their start and in each step. */
export async function runOnSockets(program: Program, addresses: Addresses, keyFile: string) {
  const folder = mkdtempSync(join(tmpdir(), 'petrel-generated-'))
  const seen = new Sightings()
  const nodes = new Map<Name, HostedMachine>()
  const flushed = new Map<HostedMachine, () => void>()
  const running = () => [...nodes.values()].filter(({ isRunning }) => isRunning)

  const start = async (self: Name) => {
    await nodes.get(self)?.ended
    const node: HostedMachine = await hostMachine({
      self,
      protocol: PROTOCOL,
      machine: () => machineOf(program, addresses, seen, () => flushed.get(node)!()),
      peers: Object.fromEntries(program.peers[self].map((peer) => [peer, addresses[peer]])),
      listen: [addresses[self]],
      dataDirectory: join(folder, self),
      limits: { ...LIMITS, handshakeMs: NEVER_MS, silenceMs: NEVER_MS, frameMs: NEVER_MS },
      log: silentLog,
      ...(program.namesAreAddresses && { placeOf: (peer: string) => addresses[peer as Name] }),
      ...(program.tls && { tls: { keyFile } }),
    })
    nodes.set(self, node)
    void node.ended.then(({ how }) => how === 'failed' && seen.add(`${self} itself`, 'failed'))
  }

  /** Resolves when the output that waits for a sync has been sent. */
  const flush = (node: HostedMachine) => {
    const done = new Promise<void>((resolve) => flushed.set(node, resolve))
    node.deliver('test', { type: 'step', id: 'flush' } as never)
    return Promise.race([done, node.ended])
  }

  const settle = async () => {
    for (let quiet = 0; quiet < QUIET_ROUNDS;) {
      const before = seen.count
      await Promise.all([...nodes.values()].map((node) => (node.isRunning ? flush(node) : node.ended)))
      await setTimeout(ROUND_MS)
      for (let turn = 0; turn < TURNS; turn++) await setImmediate()
      const hasTimers = running().some((node) => (node.state() as State).timers > 0)
      quiet = seen.count === before && !hasTimers ? quiet + 1 : 0
    }
    return seen.take()
  }

  try {
    for (const name of NODES) await start(name)
    const steps = [await settle()]
    for (const [index, { kind, node: name }] of program.steps.entries()) {
      const node = nodes.get(name)!
      if (kind === 'act') node.deliver('test', { type: 'step', id: String(index) } as never)
      else if (kind === 'stop') await node.kill()
      else if (!node.isRunning) await start(name)
      steps.push(await settle())
    }
    return steps
  } finally {
    await Promise.all([...nodes.values()].map((node) => node.kill()))
    rmSync(folder, { recursive: true })
  }
}
