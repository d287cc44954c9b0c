/** Plans the faults of one operation. */
import { isWrite } from '../../../sim/protocols/steps.ts'
import { STATUS_AFTER_WORK } from '../../results/operation-results.ts'
import { TEST_NODE } from '../../script/test-node.ts'
import { unique } from '../data/lists.ts'
import { coveredBy } from '../data/paths.ts'
import { isProgram } from '../data/spec.ts'
import type { Target, Trial } from '../data/trial.ts'
import type { Profile, ProfiledStep } from '../learn/profile.ts'
import { isTried, readsInTransactions, triesReads } from './steps.ts'

/** Outlasts the idle timeouts of pools, after which a pending timer suggests a retry. */
const RECOVERY_MS = 15_000
/** Both mean "not now", but code that handles a 5xx often takes every 4xx for a final answer. */
export const ERROR_STATUSES = [503, 429]

/** `isSpread`: a retry goes to another replica. */
export function faultTrials(profile: Profile, label: string, isSpread: boolean, prunes: boolean): readonly Trial[] {
  const { spec, idle } = profile
  const laterWaitMs = profile.waitMs([label])
  // A background job may repair the damage, or cause it, at any time.
  const waitMs = idle.steps.length > 0 ? undefined : Math.min(spec.settleMs, Math.max(RECOVERY_MS, laterWaitMs))
  const trialsAt = (kind: Trial['kind'], steps: readonly ({ readonly target: Target } | undefined)[]): Trial[] =>
    unique(steps)
      .filter((step) => step !== undefined)
      .map(({ target }) => ({
        kind,
        operations: [label],
        target,
        waitMs,
        laterWaitMs,
        isSpread: isSpread && kind !== 'leak',
      }))

  const steps = profile.stepsOf(label).filter((step) => !spec.fakes.includes(step.from) && isTried(step))
  const requests = steps.filter(({ kind }) => kind === 'request')
  const calls = requests.filter(({ to }) => isProgram(spec, to))
  const isWithProvider = ({ to, isHttp }: ProfiledStep): boolean => isHttp === true && spec.fakes.includes(to)
  const toProviders = calls.filter(isWithProvider)
  const commits = steps.filter(({ kind, effect }) => kind !== 'request' && effect === 'commit')
  const commitReplies = commits.filter(({ kind, isSynchronous }) => kind === 'response' && isSynchronous !== true)
  const begin = requests.find(({ form }) => form === 'begin')
  const redundant = readsInTransactions(prunes ? profile.stepsOf(label).filter(({ kind }) => kind === 'request') : [])
  const lost = requests.filter((step) => isWrite(step) || (triesReads(profile, label) && !redundant.has(step)))
  const retry: Trial = { kind: 'retry', operations: [label, label], waitMs, isSpread }
  return [
    ...(spec.operations[label]!.isRetryable ? [retry, { ...retry, gapMs: Math.min(RECOVERY_MS, laterWaitMs) }] : []),
    ...trialsAt('lose', [...lost, ...calls, ...listFailableMocks(profile, label)]),
    ...trialsAt('lose', commitReplies),
    ...ERROR_STATUSES.flatMap((status) => trialsAt('lose', toProviders).map((trial) => ({ ...trial, status }))),
    ...trialsAt('lose', commitReplies.filter(isWithProvider)).map((trial) => ({ ...trial, status: STATUS_AFTER_WORK })),
    ...trialsAt('stall', calls.filter(isWrite)),
    ...trialsAt(
      'kill',
      commits.filter(({ from }) => spec.services[from]?.faults !== false),
    ),
    ...trialsAt('kill', [earlyAcknowledgement(profile, label)]),
    ...trialsAt('leak', [begin, requests.find(isWrite) ?? requests[0], calls[0]]),
  ]
}

/** The first call to each mock that returns a promise. */
function listFailableMocks(profile: Profile, label: string): readonly { readonly target: Target }[] {
  const { mockSteps = [] } = profile.single(label)
  const isIgnored = coveredBy(profile.spec.ignore)
  const failable = mockSteps.filter(({ canFail, table }) => canFail && !isIgnored(table))
  return unique(failable.map(({ id }) => id)).map((step) => ({ target: { step, occurrence: 0 } }))
}

/** The response of a service that still has work to do. That work may exist only in memory, where a kill loses it. */
function earlyAcknowledgement(profile: Profile, label: string): { readonly target: Target } | undefined {
  const { steps, calls } = profile.single(label)
  const writesLater = (service: string): boolean =>
    profile.stepsOf(label).some((step) => step.from === service && isWrite(step) && step.atMs > calls[0]!.durationMs)
  const isKillable = (service: string): boolean => profile.spec.services[service]?.faults !== false
  const responses = steps.filter(({ kind, from }) => kind === 'response' && from === TEST_NODE)
  const response = responses.reverse().find(({ to }) => isKillable(to) && writesLater(to))
  return response && { target: { step: response.id, occurrence: 0 } }
}
