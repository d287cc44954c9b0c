/** Judges the responses of a race whose data is right. */
import { isTimeCell } from '../../../sim/encoding/time-cells.ts'
import { minus, unique } from '../data/lists.ts'
import { responsePath } from '../data/paths.ts'
import type { TrialResult } from '../data/trial.ts'
import { isTree, parsedIfJson } from '../data/values.ts'
import { type ExcusedResponse, namesIn, type Ruling } from './anomaly.ts'
import { numberIn } from './comparer.ts'
import { isPlainDeletion } from './deletion.ts'
import { guessOutcome } from './guesses.ts'
import type { SerialRuns } from './serial-runs.ts'

/** Statuses with which a service may reject a read while a write is in progress. */
const BUSY_STATUSES = new Set([409, 423, 429, 503])
const CREATED = 201

interface Response extends ExcusedResponse {
  readonly text: string
  readonly isUnexplained: boolean
}

function responsesTo(label: string, { calls, changes }: TrialResult, { spec, comparer }: SerialRuns): Response[] {
  const { name, isRead } = spec.operations[label]!
  return calls.flatMap(({ operation, outcome, status = 0, text, body }): Response[] => {
    if (operation !== label) return []
    if (outcome !== 'ok')
      return isRead && !BUSY_STATUSES.has(status) ? [{ text, status: text, body: undefined, isUnexplained: false }] : []
    const masked = comparer.maskedResponse(name, body, changes)
    return [
      {
        text: `${text} ${masked.text}`,
        status: text,
        body: parsedIfJson(masked.text),
        isUnexplained: masked.unexplained.length > 0,
      },
    ]
  })
}

/** `matchingRuns` are the serial runs that end with the same data. */
export function judgeResponses(result: TrialResult, matchingRuns: readonly TrialResult[], serial: SerialRuns): Ruling {
  const { operations } = result.trial
  let ruling: Ruling = {}
  for (const label of unique(operations)) {
    const own = responsesTo(label, result, serial)
    const unmatched = matchingRuns.map((run) => minus(own, responsesTo(label, run, serial), ({ text }) => text)[0])
    const [wrong] = unmatched
    if (wrong === undefined || unmatched.includes(undefined)) continue

    const { name, isRead, isRetryable, expectedStatus } = serial.spec.operations[label]!
    // Equal responses are harmless if both show the final state, but not if both match that of the first serial call.
    const [firstSerial] = responsesTo(label, matchingRuns[0]!, serial)
    const areEqual = own.length === 2 && own[0]!.text === own[1]!.text
    const hasTwoWinners = areEqual && (wrong.text === firstSerial?.text || issuesNumber(label, serial))
    const mayHaveTwoWinners = isRetryable || expectedStatus !== undefined || isPlainDeletion(label, serial)
    // A read may see a job that is in progress, which no serial run stops halfway.
    const seesJob = result.hit?.isAfterResponse === true && result.calls.every(({ outcome }) => outcome === 'ok')
    const isExcused = isRead ? seesJob : !hasTwoWinners || mayHaveTwoWinners

    const relatedRuns = serial.all.filter(({ trial }) => minus(trial.operations, operations).length === 0)
    const possible = relatedRuns.flatMap((run) => responsesTo(label, run, serial))
    const difference = {
      table: responsePath(name),
      column: '',
      now: wrong.text,
      serial: unique(possible.map(({ text }) => text)).join(hasTwoWinners ? ', then ' : ' or '),
      isUnexplained: [wrong, ...possible].some(({ isUnexplained }) => isUnexplained),
    }
    const symptom = { kind: hasTwoWinners ? 'same response' : 'wrong response', operation: name } as const
    const anomaly = { symptom, result, serial: matchingRuns[0], differences: [difference] }
    if (!isExcused) return { anomaly }
    const [expected] = minus(responsesTo(label, matchingRuns[0]!, serial), own, ({ text }) => text)
    const guess = { ...guessOutcome('response differs', name, anomaly), responses: { now: wrong, serial: expected } }
    ruling = {
      remark: { kind: 'response differs', operations: namesIn(serial.spec, result) },
      guessed: [...(ruling.guessed ?? []), guess],
    }
  }
  return ruling
}

/** A call that says "Created", and only advances a counter, has created nothing but the number in its response. */
function issuesNumber(label: string, serial: SerialRuns): boolean {
  const { status, body } = serial.once(label)[0]?.calls[0] ?? {}
  const showsRecords = isTree(body) && Object.values(body).some(Array.isArray)
  if (status !== CREATED || showsRecords) return false
  const effect = serial.effectOf(label).filter(({ now }) => !isTimeCell(now))
  return effect.length > 0 && effect.every(({ now, serial: before }) => numberIn(now) === numberIn(before) + 1)
}
