/** Decides whether one change to the application would fix two findings. */
import type { CauseRole, CauseStep } from '../../results/finding-cause.ts'
import type { OperationFinding } from '../../results/operation-results.ts'
import { findIgnoredCommit, listBypassingWrites } from '../../reports/operations/patterns.ts'
import { unique } from '../../search/data/lists.ts'
import { pathOf } from '../../search/data/paths.ts'
import {
  crashSiteOf,
  isCrashWithoutFault,
  isFalseRefusal,
  majorTablesOf,
  mayBeSameDamage,
  subjectOf,
} from '../../search/explain/groups.ts'

/** A finding of one state. */
export interface StateFinding {
  readonly finding: OperationFinding
  /** The routes of its operations. In a race, the one that waits is first. */
  readonly routes: readonly string[]
  /** How many requests lead to its state. */
  readonly depth: number
}

interface StaleReads {
  /** The route, or the service of background work. */
  readonly reader: string
  readonly statements: readonly string[]
}

export function isSelfRace({ finding, routes }: StateFinding): boolean {
  return finding.trial.kind === 'race' && finding.check === 'race' && routes[0] === routes[1]
}

/** A recurrence is the same finding again, in another state. */
export function isRecurrence(first: OperationFinding, other: OperationFinding): boolean {
  if (first.severity !== other.severity) return false
  if (subjectOf(first.warningReasons) !== subjectOf(other.warningReasons)) return false
  if (isFalseRefusal(first) !== isFalseRefusal(other)) return false
  if (haveOtherTriggers(first, other)) return false
  if (ignoresCommitInRace(first) !== ignoresCommitInRace(other)) return false
  if (!first.related.ids.includes(other.id)) return false
  return first.check !== 'race' || mayBeSameDamage(first.differences, other.differences)
}

/** Decides if one fix covers both findings. `first` must be at least as severe as `other`. */
export function hasSameCause(first: StateFinding, other: StateFinding): boolean {
  const subject = subjectOf(first.finding.warningReasons)
  const otherSubject = subjectOf(other.finding.warningReasons)
  if (subject !== undefined || otherSubject !== undefined) return subject === otherSubject
  if (isFalseRefusal(first.finding) !== isFalseRefusal(other.finding)) return false
  if (haveOtherTriggers(first.finding, other.finding)) return false

  if (failsInSharedCode(first.finding, other.finding)) return true
  // No lock or transaction helps a request that ignores its COMMIT.
  if (ignoresCommitInRace(first.finding) || ignoresCommitInRace(other.finding)) return false
  if (losesSameWrite(first, other)) return true
  if (splitsSameWrites(first, other)) return true
  if (copiesSameRead(first.finding, other.finding)) return true
  if (takesOtherBranch(first.finding, other.finding)) return false

  // A lock on one read does nothing for another read of the same route.
  const reads = findStaleReads(first)
  const otherReads = findStaleReads(other)
  if (reads !== undefined && reads.reader === otherReads?.reader)
    return overlaps(reads.statements, otherReads.statements)
  return interruptsSameRoute(first, other)
}

function haveOtherTriggers(first: OperationFinding, other: OperationFinding): boolean {
  return isCrashWithoutFault(first.symptom, first.trial) !== isCrashWithoutFault(other.symptom, other.trial)
}

/** The error of a statement ends the process wherever it is thrown, until one handler catches those of all routes. */
function lacksSameCatch(first: OperationFinding, other: OperationFinding): boolean {
  if (first.symptom.kind !== 'crash' || other.symptom.kind !== 'crash') return false
  const areFailedStatements = first.trial.keepsConnection === true && other.trial.keepsConnection === true
  return areFailedStatements && first.symptom.shape === other.symptom.shape
}

/** A call whose error nothing catches ends the process with another message for each fault. */
function crashesAtSameCall(first: OperationFinding, other: OperationFinding): boolean {
  if (first.symptom.kind !== 'crash' || other.symptom.kind !== 'crash') return false
  const [step, otherStep] = [first, other].map(({ trial }) => (trial.kind === 'lose' ? trial.step : undefined))
  if (step?.source === undefined || step.source !== otherStep?.source) return false
  return first.symptom.frame === other.symptom.frame && step.name === otherStep.name
}

function failsInSharedCode(first: OperationFinding, other: OperationFinding): boolean {
  if (lacksSameCatch(first, other) || crashesAtSameCall(first, other)) return true
  const crashSite = first.check === 'crash' ? crashSiteOf(first.symptom) : undefined
  if (crashSite !== undefined && crashSite === crashSiteOf(other.symptom)) return true
  if (isSameLine(findIgnoredCommit(first.cause?.steps), findIgnoredCommit(other.cause?.steps))) return true
  if (bypassesInSameLines(first, other)) return true
  if (catchesSameError(first, other)) return true

  const sharesStep = (role: CauseRole): boolean => isSameLine(listSteps(first, role)[0], listSteps(other, role)[0])
  // An ORM that saves whole rows sends the same two statements for bugs in different columns.
  return sharesStep('stale read') && sharesStep('relying write') && sharesDamage(first, other)
}

/** Whether one helper writes outside the transactions of both routes. */
function bypassesInSameLines(first: OperationFinding, other: OperationFinding): boolean {
  const writes = listBypassingWrites(first.cause?.steps)
  const otherWrites = listBypassingWrites(other.cause?.steps)
  return otherWrites.length > 0 && otherWrites.every((step) => writes.some((write) => isSameLine(write, step)))
}

function ignoresCommitInRace({ check, cause }: OperationFinding): boolean {
  return check === 'race' && findIgnoredCommit(cause?.steps) !== undefined
}

function catchesSameError(first: OperationFinding, other: OperationFinding): boolean {
  const [step] = listSteps(first, 'caught error')
  const [otherStep] = listSteps(other, 'caught error')
  if (step === undefined || otherStep === undefined) return false
  // An application that is installed as a package has no lines of its own.
  if (step.source === undefined && otherStep.source === undefined) return step.name === otherStep.name
  return isSameLine(step, otherStep)
}

function sharesDamage(first: OperationFinding, other: OperationFinding): boolean {
  if (first.differences.length === 0 && other.differences.length === 0) return true
  return overlaps(first.differences.map(pathOf), other.differences.map(pathOf))
}

function losesSameWrite(first: StateFinding, other: StateFinding): boolean {
  const write = findOnlyLostWrite(first.finding)
  const otherWrite = findOnlyLostWrite(other.finding)
  if (write === undefined || otherWrite === undefined) return false
  if (write.name !== otherWrite.name || write.to !== otherWrite.to) return false
  if (first.routes[0] === other.routes[0]) return true
  if (write.statement?.verb === 'insert' && needSeparateTransactions(first.finding, other.finding)) return false
  if (isSameLine(write, otherWrite)) return true
  // A route that loses further writes needs a fix of its own.
  const losesAsMany = listSteps(first.finding, 'missing').length === listSteps(other.finding, 'missing').length
  return write.statement?.verb === 'insert' && losesAsMany
}

/**
 * Whether two findings need different transactions. The transaction that fixes a half-done request begins at its first
 * write, and helps only the routes that share it.
 */
function needSeparateTransactions(first: OperationFinding, other: OperationFinding): boolean {
  const isHalfDone = first.check === 'half done' || other.check === 'half done'
  return isHalfDone && !isSameLine(listSteps(first, 'committed')[0], listSteps(other, 'committed')[0])
}

/**
 * Whether two findings separate the same writes of one route. One transaction keeps the writes of a route together,
 * whether the route has answered with success or with an error.
 */
function splitsSameWrites(first: StateFinding, other: StateFinding): boolean {
  if (first.routes[0] !== other.routes[0] || first.finding.severity !== other.finding.severity) return false
  const writes = listSplitWrites(first.finding)
  const otherWrites = listSplitWrites(other.finding)
  return writes.length > 0 && writes.length === otherWrites.length && writes.every((name) => otherWrites.includes(name))
}

function listSplitWrites(finding: OperationFinding): readonly string[] {
  const committed = listSteps(finding, 'committed')
  const missing = listSteps(finding, 'missing')
  if (committed.length === 0 || missing.length === 0) return []
  return unique([...committed, ...missing].map(({ name }) => name))
}

/** Returns the entry or the call that follows a route's own writes, such as a row of a history, if nothing else is lost. */
function findOnlyLostWrite(finding: OperationFinding): CauseStep | undefined {
  const [table, ...otherTables] = majorTablesOf(finding.differences)
  if (otherTables.length > 0 || listSteps(finding, 'committed').length === 0) return undefined
  const lacksOnlyRows = finding.differences.every(({ column, now }) => column === undefined && now === undefined)
  if (!lacksOnlyRows) return undefined
  const writesTable = ({ to, tables }: CauseStep): boolean =>
    tables.some((name) => table === name || table === `${to}/${name}`)
  return listSteps(finding, 'missing').find(writesTable)
}

function copiesSameRead(first: OperationFinding, other: OperationFinding): boolean {
  const copy = identifyStaleCopy(first)
  return copy !== undefined && copy === identifyStaleCopy(other)
}

/** Returns a key if a race only copies stale values of one table into new rows of another, such as a history. */
function identifyStaleCopy(finding: OperationFinding): string | undefined {
  const { cause, differences } = finding
  if (cause?.kind !== 'stale read' || differences.length === 0) return undefined
  const insert = listSteps(finding, 'relying write').find(({ statement }) => statement?.verb === 'insert')
  const isInNewRows = differences.every(({ column, before }) => column !== undefined && before === undefined)
  if (insert === undefined || !isInNewRows) return undefined
  const tables = unique(differences.map(({ table }) => table))
  return JSON.stringify([cause.data.table, insert.name, tables])
}

/** Findings with one id and different responses come from two branches of their route. */
function takesOtherBranch(first: OperationFinding, other: OperationFinding): boolean {
  if (first.id !== other.id || first.severity !== other.severity) return false
  const listResponses = ({ trial }: OperationFinding): string[] => trial.calls.map(({ response }) => response).sort()
  return listResponses(first).join() !== listResponses(other).join()
}

/**
 * Whether two findings interrupt the same route. A route that is not atomic against itself is not atomic against the
 * other writers of its data either.
 */
function interruptsSameRoute(first: StateFinding, other: StateFinding): boolean {
  const { id, check, isPossiblyHarmless, differences, trial } = first.finding
  if (id === other.finding.id || check !== other.finding.check) return false
  if (isPossiblyHarmless !== other.finding.isPossiblyHarmless) return false

  const route = first.routes[0]!
  const sharesTable = overlaps(majorTablesOf(differences), majorTablesOf(other.finding.differences))
  const isSameStep = trial.step?.name !== undefined && trial.step.name === other.finding.trial.step?.name
  if (isSameStep && route === other.routes[0]) return sharesTable || isSelfRace(first) || isSelfRace(other)

  const haveOwnCauses = findStaleReads(first) !== undefined && findStaleReads(other) !== undefined
  if (haveOwnCauses || !sharesTable) return false
  return isSelfRace(first) && other.finding.trial.kind === 'race' && other.routes.includes(route)
}

function findStaleReads({ finding, routes }: StateFinding): StaleReads | undefined {
  const steps = listSteps(finding, 'stale read')
  if (steps.length === 0) return undefined
  const { call, from } = steps[0]!
  return { reader: call === undefined ? from : routes[call]!, statements: steps.map(({ name }) => name) }
}

function listSteps({ cause }: OperationFinding, role: CauseRole): readonly CauseStep[] {
  return cause?.steps.filter((step) => step.role === role) ?? []
}

function isSameLine(step: CauseStep | undefined, other: CauseStep | undefined): boolean {
  if (step?.source === undefined || other?.source === undefined) return false
  // A COMMIT is named after the first write of its transaction.
  const isSameStatement = step.name === other.name || step.statement?.verb === 'commit'
  return isSameStatement && step.source.file === other.source.file && step.source.line === other.source.line
}

function overlaps(names: readonly string[], others: readonly string[]): boolean {
  return names.some((name) => others.includes(name))
}
