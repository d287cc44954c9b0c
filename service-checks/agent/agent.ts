/**
 * The part of `petrel test` that is loaded into every process and thread of a suite. It only catches requests and
 * diverts sockets. The search runs in the hub, out of reach of sandboxes and fake timers. bundle.mjs makes it CommonJS.
 */
import { syncBuiltinESMExports } from 'node:module'
import type { AgentSettings, HubMessage } from './protocol.ts'
import { captureRequests } from './capture.ts'
import { openChannel, send } from './channel.ts'
import { beginTrial, METHODS } from './checks.ts'
import { watchEmbeddedDatabases } from './embedded.ts'
import { raiseFences } from './fences.ts'
import { shortenKeyDerivations } from './hashing/key-derivations.ts'
import { HUB_OBSERVER, release } from './held-requests.ts'
import { trackInputs } from './inputs/tracker.ts'
import { refuseRequest, reportUnsupported } from './packages/unsupported.ts'
import { type AnyFunction, nextTick } from './native.ts'
import { watchPrograms } from './programs/processes.ts'
import { watchNodeTests } from './runners/node-test.ts'
import { continueTest } from './runners/test-phases.ts'
import { allowSkippingAllFiles } from './runners/vitest.ts'
import { deliver, watchSockets } from './sockets.ts'
import { releaseHold } from './sqlite/holds.ts'
import { aimAt } from './sqlite/statements.ts'
import { state } from './state.ts'
import { pausedMs, setPaused, watchTimers } from './timers.ts'
import { installTrialClock } from './trial-clock.ts'
import { TRIAL_WRAPPERS } from './wrappers/trials.ts'

let hasHubFinished = false

export function start(settings: AgentSettings): void {
  const kill = process.kill.bind(process)
  // If the application throws on one message, the others must still arrive.
  const receiveLater = (message: HubMessage): void => nextTick(receive, message)
  // Without its hub, a process has no database, and may be in the middle of a trial.
  openChannel(settings.hubPath, receiveLater, () => void (hasHubFinished || kill(process.pid, 'SIGKILL')))
  state.skippedFiles = settings.skippedFiles ?? []
  state.onlyFiles = settings.onlyFiles
  state.isParallel = settings.isParallel === true
  watchPrograms(settings.programsFolder)
  if (settings.cacheRoot !== undefined) trackInputs(settings.cacheRoot, settings.preloadOption)
  installTrialClock(globalThis)
  captureRequests(HUB_OBSERVER, settings.preloadOption, {
    pausedMs,
    reportUnsupported,
    refuseRequest,
    wrappers: TRIAL_WRAPPERS,
    sandboxCreated: installTrialClock,
  })
  watchNodeTests()
  process.prependListener('beforeExit', () => (state.isAmongTests = false))
  allowSkippingAllFiles()
  watchSockets(settings)
  watchTimers()
  shortenKeyDerivations()
  raiseFences()
  watchEmbeddedDatabases({ followsSqlite: true })
  syncBuiltinESMExports()
}

function receive(message: HubMessage): void {
  switch (message.type) {
    case 'call':
      return void answer(message)
    case 'data':
    case 'end':
    case 'reset':
      return deliver(message)
    case 'release':
      return release(message.request)
    case 'continue test':
      return continueTest(message.test)
    case 'pause':
    case 'resume':
      return setPaused(message.type === 'pause')
    case 'begin trial':
      return beginTrial(message)
    case 'aim':
      return aimAt(message.aim)
    case 'end hold':
      return releaseHold()
    case 'port of suite':
      return void state.portsOfSuite.add(message.port)
    case 'goodbye':
      hasHubFinished = true
  }
}

async function answer({ id, method, argument }: Extract<HubMessage, { type: 'call' }>): Promise<void> {
  try {
    send({ type: 'result', id, value: await (METHODS[method] as AnyFunction)(argument) })
  } catch (error) {
    send({ type: 'result', id, value: undefined, error: String((error as Error).stack) })
  }
}
