import { hasAnswer, type History, type Operation } from '../history.ts'
import type { Model } from '../model.ts'
import { samePlain } from '../plain.ts'
import type { Repair, VerdictName, Violation } from '../verdict.ts'
import { WorkMeter, type Check } from './work-meter.ts'

/** The operations that are tried: those in conflict, then the latest. A shrunk history has far fewer. */
const MAX_SUSPECTS = 40
/** Each try checks all earlier operations on the key again, so a longer history gets no explanation. */
const MAX_OPERATIONS = 2_000
/** The steps of one try. */
const STEPS_PER_TRY = 20_000
/** A group that is not refuted quickly is split instead. */
const STEPS_PER_GROUP = 500

/** The work of all tries, and of each: a constant, plus a multiple of the work that finding the violation takes. */
const TOTAL = { work: 1_000_000, factor: 2 }
const EACH = { work: 100_000, factor: 1.5 }

type Judge = (history: History, budgetSteps: number) => VerdictName

/**
 * Finds the single changes that make a history linearizable up to its violation. Several usually fit, so none of them
 * is proof of what happened. Those that the budget does not reach are left out.
 */
export function findRepairs(history: History, model: Model, violation: Violation, check: Check): readonly Repair[] {
  const conflicting = history.filter(({ id }) => violation.operations.includes(id))
  const ofKey = ofSameKey(history, model, conflicting)
  const relevant = untilViolation(ofKey, conflicting)
  if (relevant.length > MAX_OPERATIONS) return []
  const judge = withinBudgetOf(ofKey, new WorkMeter(model, check))
  if (judge(relevant, STEPS_PER_TRY) !== 'violated') return []
  const latestFirst = [...relevant].reverse()
  const inConflict = latestFirst.filter(({ id }) => violation.operations.includes(id))
  const suspects = new Set([...new Set([...inConflict, ...latestFirst])].slice(0, MAX_SUSPECTS))
  const proposals = new Map([...suspects].map((suspect) => [suspect, proposeRepairs(suspect, history, model)]))
  const candidates = [...suspects].filter((suspect) => proposals.get(suspect)!.length > 0)
  const promising = findPromising({ relevant, conflicting: new Set(inConflict), model, judge }, candidates)
  // The likeliest suspects are tried first, in case the budget runs out.
  const fitting = new Map<Operation, readonly Repair[]>()
  for (const suspect of candidates) {
    if (!promising.has(suspect)) continue
    fitting.set(
      suspect,
      proposals.get(suspect)!.filter((repair) => fits(repair, suspect, relevant, judge)),
    )
  }
  return relevant.flatMap((operation) => fitting.get(operation) ?? [])
}

/** Checks the history again to learn what that costs, and limits further checks accordingly. */
function withinBudgetOf(history: History, meter: WorkMeter): Judge {
  meter.judge(history, STEPS_PER_TRY, Infinity)
  const checkWork = meter.spent
  const endWork = checkWork + TOTAL.work + TOTAL.factor * checkWork
  const workEach = EACH.work + EACH.factor * checkWork
  return (changed, budgetSteps) => meter.judge(changed, budgetSteps, Math.min(workEach, endWork - meter.spent))
}

function fits(repair: Repair, suspect: Operation, relevant: History, judge: Judge): boolean {
  const others = relevant.filter((operation) => operation !== suspect)
  const isValidWith = (replacement: History): boolean => judge([...others, ...replacement], STEPS_PER_TRY) === 'ok'
  if (!isValidWith(applyRepair(repair, suspect, relevant[0]!))) return false
  // An operation whose own result is impossible, such as a compare-and-set on a value never written, was not lost.
  return repair.kind !== 'lost' || isValidWith([{ ...suspect, outcome: 'fail', observed: true }])
}

interface Conflict {
  /** The history until the violation. */
  readonly relevant: History
  readonly conflicting: ReadonlySet<Operation>
  readonly model: Model
  readonly judge: Judge
}

/**
 * Rules out suspects in groups, since trying each repair by itself took most of the time of a check. A history that
 * stays invalid when a whole group is unconstrained has no repair in that group.
 */
function findPromising(conflict: Conflict, candidates: History): ReadonlySet<Operation> {
  const { relevant, conflicting, model, judge } = conflict
  const isIdle = (operation: Operation): boolean => isReadOnly(operation, model) === true && !conflicting.has(operation)
  // Reads outside the conflict only add constraints, and no repair needs a failed operation other than its own.
  const essential = relevant.filter(
    (operation) => !isIdle(operation) && (operation.outcome !== 'fail' || hasAnswer(operation)),
  )
  const isStillViolated = (group: History): boolean => {
    const constrained = essential.filter((operation) => !group.includes(operation))
    const free = group.flatMap((operation) => unconstrained(operation, relevant[0]!, model))
    return judge([...constrained, ...free], STEPS_PER_GROUP) === 'violated'
  }
  if (!isStillViolated([])) return new Set(candidates)
  const narrow = (group: History): History => {
    if (group.length === 0 || isStillViolated(group)) return []
    if (group.length === 1) return group
    const half = group.length >> 1
    return [...narrow(group.slice(0, half)), ...narrow(group.slice(half))]
  }
  // A compare-and-set that reported a mismatch is no longer a read if that reply was another's.
  const outside = candidates.filter((operation) => !conflicting.has(operation) && !isIdle(asPending(operation)))
  return new Set([...conflicting, ...narrow(outside)].filter((operation) => candidates.includes(operation)))
}

/** Operations that allow every order which any repair of this one allows. */
function unconstrained(operation: Operation, first: Operation, model: Model): History {
  const mayBeStale = isReadOnly(operation, model) !== false
  const { invokedAtMs, invokedAtEvent } = mayBeStale ? first : operation
  const pending = { ...asPending(operation), invokedAtMs, invokedAtEvent }
  return [pending, { ...pending, id: Number.MAX_SAFE_INTEGER - operation.id }]
}

function isReadOnly(operation: Operation, { readOnly }: Model): boolean | undefined {
  return readOnly?.(operation.input, hasAnswer(operation) ? (operation.output ?? null) : undefined)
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
  const { id: operation, outcome } = suspect
  const isRead = isReadOnly(suspect, model)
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
