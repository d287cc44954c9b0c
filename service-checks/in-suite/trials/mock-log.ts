/** The calls that one trial makes to mocks. They can fail but cannot be held, so they are kept beside its other steps. */
import { isWrite } from '../../../sim/protocols/steps.ts'
import { API, type MockCall } from '../../agent/protocol.ts'
import type { JournalStep } from '../../search/data/journal.ts'
import { MOCKS } from '../../search/data/paths.ts'
import type { Changes, Hit, MockStep } from '../../search/data/trial.ts'
import { lineOf, sourceOf } from '../../search/run/sources.ts'
import { lineAt, type TrialLog } from './log.ts'
import { MockEvidence, refersTo } from './mock-evidence.ts'

interface LoggedMockCall extends MockCall {
  /** The index of the request that has made the call. */
  readonly request: number | undefined
  /** How many entries of the trial's log came before the call. */
  readonly position: number
}

/** The connection number of a call to a mock. No real connection has a negative number. */
const NO_CONNECTION = -1

export class MockLog {
  private readonly log: TrialLog
  private readonly calls: LoggedMockCall[] = []

  constructor(log: TrialLog) {
    this.log = log
  }

  get hit(): Hit | undefined {
    const failed = this.calls.find(({ outcome }) => outcome === 'failed by trial')
    if (failed === undefined) return undefined
    const [frame] = failed.frames ?? []
    const source = frame && lineOf(lineAt(frame))
    return { step: `${API} -> ${MOCKS}: ${failed.name}`, service: MOCKS, isAfterResponse: false, source }
  }

  add(call: MockCall, request: number | undefined): void {
    this.calls.push({ ...call, request, position: this.log.entries.length })
  }

  /**
   * Returns a step for each call, with its effect. `usual` are the steps of the requests when they run alone. Undefined
   * if this trial is such a run.
   */
  listSteps(changes: Changes, keyNames: readonly string[], usual: readonly MockStep[] | undefined): MockStep[] {
    if (this.calls.length === 0) return []
    const evidence = new MockEvidence(changes, keyNames)
    const firstWrite = this.log.steps().findIndex(isWrite)
    const isUnusual = ({ step }: MockCall): boolean => usual?.every(({ id }) => id !== step) === true
    return this.calls.map((call, index) => {
      const followsWrite = firstWrite >= 0 && firstWrite < call.position
      const isUndone = this.calls.slice(index + 1).some((later) => isUnusual(later) && refersTo(later, call))
      const isSpent = isUndone || evidence.isFailedOrRepeated(call, this.calls.slice(0, index))
      // A failed request stores nothing that could serve as evidence, so the call counts as it does in a complete one.
      const alike = usual?.filter(({ id }) => id === call.step) ?? []
      const occurrence = this.calls.slice(0, index).filter(({ step }) => step === call.step).length
      const effect = alike[occurrence % alike.length]?.effect ?? evidence.findEffect(call, followsWrite)
      return {
        id: call.step,
        table: `${MOCKS}/${call.name}`,
        canFail: call.outcome === 'resolved',
        effect: isSpent ? 'none' : effect,
        isLookup: !isSpent && effect === 'none' && !isUnusual(call),
        hasRecipient: evidence.mayBeNotice(call),
      }
    })
  }

  /** Returns the calls as steps of the journal. `steps` is what `listSteps` has returned when the state was read. */
  journal(steps: readonly MockStep[]): JournalStep[] {
    return this.calls.map(({ step: id, name, request, position, outcome, frames = [] }, index) => {
      const isHit = outcome === 'failed by trial'
      const effect = steps[index]?.effect === 'none' ? 'read' : 'commit'
      const sent = { request: { label: name, key: name, effect }, lines: () => frames.map(lineAt) } as const
      return {
        id,
        name,
        label: `${name}(…)`,
        call: request,
        from: API,
        to: MOCKS,
        isMock: true,
        effect,
        reads: [],
        writes: [name],
        changed: undefined,
        connection: NO_CONNECTION,
        beginsTransaction: false,
        // The half places the call between two entries of the log.
        seenAt: position - 0.5,
        isHit,
        isLost: isHit,
        isFollowUp: index >= steps.length,
        source: sourceOf(sent, new Set(), process.cwd()),
      }
    })
  }
}
