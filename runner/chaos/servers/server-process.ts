import { once } from 'node:events'
import { serialize } from 'node:v8'
import { independentStream } from '../../../sim/random/random.ts'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import { findScenario, loadCatalogue } from '../../project/catalogue.ts'
import { hostMachine, type HostedMachine } from '../../../runtime/host/host-machine.ts'
import type { InputTap } from '../../../runtime/host/incarnation/input-tap.ts'
import { heedSignals } from '../../../runtime/host/signals.ts'
import { BrokerPeer } from './broker-peer.ts'
import { InjectedDiskFaults } from './injected-disk-faults.ts'
import { silentLog } from '../../../runtime/log/log.ts'
import { InjectedLinkFaults } from './injected-link-faults.ts'
import type { LoadedCode, ServerCommand, ServerNews, ServerRequest } from './server-messages.ts'
import { machineOf, specsOf, systemUnderTest } from '../system-under-test.ts'

/** The entry point of a chaos server process, which hosts one machine with injectable link and disk faults. */

const EVENTS_EVERY_MS = 250

/** The pids of paused peers. If the parent dies, this process resumes them so that they can exit too. */
let halted: readonly number[] = []

function sendToParent(message: ServerNews): void {
  if (process.connected) process.send?.(message)
}

function refuse(error: Error): void {
  sendToParent({ kind: 'refused', reason: error.message })
  process.disconnect!()
}

async function load(code: LoadedCode): Promise<void> {
  const scenario = findScenario(await loadCatalogue(code.config, [code.scenario]), code.scenario)
  // IPC messages are buffered only until the first listener is added. After that, one must always be attached.
  process.once('message', (command: Extract<ServerCommand, { readonly kind: 'begin' }>) => {
    run(scenario, command.request, code.config).catch(refuse)
  })
  sendToParent({ kind: 'loaded' })
}

async function run(scenario: Scenario, request: ServerRequest, config: string | undefined): Promise<void> {
  const system = systemUnderTest({ ...request, scenario })
  const { plan, protocol } = system
  const { self, peers, dataDirectory } = request
  const spec = specsOf(system).find(({ id }) => id === self)!
  const random = independentStream(request.seed, 'chaos', self, request.incarnation)
  const links = new InjectedLinkFaults(self, plan.network, random.named('links'))
  const disk = new InjectedDiskFaults(self, plan.syncMs, random.named('disk'))
  const broker =
    request.broker === undefined
      ? undefined
      : new BrokerPeer(
          request.broker,
          { self, links, network: plan.network, luck: random.named('broker') },
          (declared) => sendToParent({ kind: 'declared', declared }),
        )
  const hosted: { node?: HostedMachine } = {}
  process.on('message', (command: ServerCommand) => {
    if (command.kind === 'faults') {
      halted = command.halted
      links.setActiveFaults(command.active)
      disk.setActiveFaults(command.active)
      broker?.setActiveFaults(command.active)
    } else if (command.kind === 'reset') {
      for (const peer of command.peers) hosted.node?.resetStream(peer)
      broker?.reset(command.peers)
    } else if (command.kind === 'show')
      sendToParent({ kind: 'state', bytes: serialize(hosted.node?.state()).toString('base64') })
  })
  // Wait for the active faults before starting.
  await once(process, 'message')
  const signals = heedSignals()
  const recorderOf = async (folder: string): Promise<InputTap> => {
    const { recordServer } = await import('./recorded.ts')
    const onProblem = (sentence: string): void => sendToParent({ kind: 'unrecorded', sentence })
    return recordServer(folder, { scenario, request, config, onProblem })
  }
  const node = await hostMachine({
    self,
    machine: machineOf(spec, request.upgraded),
    protocol,
    peers,
    dataDirectory,
    log: silentLog,
    linkFaults: links,
    services: broker?.services ?? {},
    diskFaults: disk,
    ...(request.record === undefined ? {} : { tap: await recorderOf(request.record) }),
    onNote: (event) => {
      if (request.notes.includes(event)) sendToParent({ kind: 'note', event })
    },
  })
  hosted.node = node
  sendToParent({ kind: 'up' })
  let dueMs = performance.now() + EVENTS_EVERY_MS
  const reporting = setInterval(() => {
    const nowMs = performance.now()
    sendToParent({ kind: 'events', count: node.figures.events, lateMs: nowMs - dueMs })
    dueMs = nowMs + EVENTS_EVERY_MS
  }, EVENTS_EVERY_MS)
  const { how, reason, error } = await signals.stop(node)
  clearInterval(reporting)
  sendToParent({ kind: 'events', count: node.figures.events, lateMs: 0 })
  const diskFailed = error?.name === 'DiskError' && !disk.hasFailed
  sendToParent({ kind: 'ended', how, reason, error: error?.name ?? null, diskFailed })
  process.disconnect!()
}

// Ctrl-C reaches the whole process group. Ignore it and let the parent stop this process gracefully.
process.on('SIGINT', () => undefined)
process.once('disconnect', () => {
  for (const pid of halted) {
    try {
      process.kill(pid, 'SIGCONT')
    } catch {
      // The process has already exited.
    }
  }
  setTimeout(() => process.exit(), 0)
})
load(JSON.parse(process.argv[2]!) as LoadedCode).catch(refuse)
