import { hasAnswer, type History, type Operation } from '../history.ts'
import type { Model } from '../model.ts'
import { samePlain } from '../plain.ts'
import type { Repair, Verdict, Violation } from '../verdict.ts'

/** The operations that are tried: those in conflict, then the latest. A shrunk history has far fewer. */
const MAX_SUSPECTS = 40
/** Each try checks all earlier operations on the key again, so a longer history gets no explanation. */
const MAX_OPERATIONS = 2_000
/** The budget of one try. All tries together then take fewer steps than the default check. */
const STEPS_PER_TRY = 20_000

type Check = (history: History, budgetSteps: number) => Verdict

/**
 * Finds the single changes that make a history linearizable up to its violation. Several usually fit, so none of them
 * is proof of what happened.
 */
export function findRepairs(history: History, model: Model, violation: Violation, check: Check): readonly Repair[] {
  const conflicting = history.filter(({ id }) => violation.operations.includes(id))
  const relevant = untilViolation(ofSameKey(history, model, conflicting), conflicting)
  if (relevant.length > MAX_OPERATIONS || check(relevant, STEPS_PER_TRY).verdict !== 'violated') return []
  const latestFirst = [...relevant].reverse()
  const inConflict = latestFirst.filter(({ id }) => violation.operations.includes(id))
  const suspects = new Set([...new Set([...inConflict, ...latestFirst])].slice(0, MAX_SUSPECTS))
  const repairs: Repair[] = []
  for (const suspect of relevant.filter((operation) => suspects.has(operation))) {
    const others = relevant.filter((operation) => operation !== suspect)
    for (const repair of proposeRepairs(suspect, history, model)) {
      const repaired = [...others, ...applyRepair(repair, suspect, relevant[0]!)]
      if (check(repaired, STEPS_PER_TRY).verdict !== 'ok') continue
      // An operation whose own result is impossible, such as a compare-and-set on a value never written, was not lost.
      const withoutEffect: Operation = { ...suspect, outcome: 'fail', observed: true }
      if (repair.kind === 'lost' && check([...others, withoutEffect], STEPS_PER_TRY).verdict !== 'ok') continue
      repairs.push(repair)
    }
  }
  return repairs
}

function ofSameKey(history: History, { key }: Model, [first]: History): History {
  if (key === undefined || first === undefined || history.some(({ input }) => key(input) === undefined)) return history
  return history.filter(({ input }) => key(input) === key(first.input))
}

/** The history as it was when the conflict became certain. A later violation would need a repair of its own. */
function untilViolation(history: History, conflicting: History): History {
  const endMs = conflicting.filter(hasAnswer).reduce((max, { returnedAtMs }) => Math.max(max, returnedAtMs), -Infinity)
  return history
    .filter(({ invokedAtMs }) => invokedAtMs <= endMs)
    .map((operation) => (hasAnswer(operation) && operation.returnedAtMs > endMs ? asPending(operation) : operation))
}

function proposeRepairs(suspect: Operation, history: History, model: Model): readonly Repair[] {
  const { id: operation, input, outcome } = suspect
  const isRead = model.readOnly?.(input, hasAnswer(suspect) ? (suspect.output ?? null) : undefined)
  if (!hasAnswer(suspect)) return isRead === true ? [] : [{ kind: outcome === 'fail' ? 'failed' : 'twice', operation }]
  const repairs: Repair[] = []
  if (isRead !== true) repairs.push({ kind: 'twice', operation }, { kind: 'lost', operation })
  if (isRead !== false) repairs.push({ kind: 'stale', operation })
  const owner = findOwnerOfResult(suspect, history)
  if (owner !== undefined) repairs.push({ kind: 'misdirected', operation, owner: owner.id })
  return repairs
}

/** Finds the latest operation with the same result that overlaps this one, or is the same client's previous one. */
function findOwnerOfResult(suspect: Operation, history: History): Operation | undefined {
  const begun = history.filter(({ id, invokedAtMs }) => id !== suspect.id && invokedAtMs < suspect.returnedAtMs)
  const newestFirst = [...begun].reverse()
  const previous = newestFirst.find(({ process }) => process === suspect.process)
  const near = newestFirst.filter((other) => other === previous || other.returnedAtMs >= suspect.invokedAtMs)
  return near.find((other) => hasAnswer(other) && samePlain(other.output, suspect.output))
}

/** Returns the operations that replace the suspect. `first` is the earliest operation of the history. */
function applyRepair({ kind }: Repair, suspect: Operation, first: Operation): History {
  switch (kind) {
    case 'twice':
      return [suspect, { ...asPending(suspect), id: Number.MAX_SAFE_INTEGER }]
    case 'lost':
      return []
    case 'stale':
      return [{ ...suspect, invokedAtMs: first.invokedAtMs, invokedAtEvent: first.invokedAtEvent }]
    case 'failed':
    case 'misdirected':
      return [asPending(suspect)]
  }
}

function asPending({ id, process, input, invokedAtMs, invokedAtEvent }: Operation): Operation {
  return { id, process, input, invokedAtMs, invokedAtEvent, returnedAtMs: Infinity, outcome: 'info' }
}
