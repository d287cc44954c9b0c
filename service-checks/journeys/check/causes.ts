/** Groups the findings of all states by their cause. */
import { type CauseRole, type CauseStep, DAMAGES } from '../../../checks/finding-cause.ts'
import type { OperationFinding } from '../../../checks/operation-results.ts'
import { distinct, sortedBy, unique } from '../../search/data/lists.ts'
import { pathOf } from '../../search/data/paths.ts'
import type { GroupFacts } from '../../search/explain/finding.ts'
import { crashSiteOf, majorTablesOf, mayBeSameDamage, subjectOf } from '../../search/explain/groups.ts'

/** A finding of one state. */
export interface StateFinding {
  readonly finding: OperationFinding
  /** The routes of its operations. In a race, the one that waits is first. */
  readonly routes: readonly string[]
  /** How many requests lead to its state. */
  readonly depth: number
}

export type Cause = readonly [StateFinding, ...StateFinding[]]

function isSelfRace({ finding, routes }: StateFinding): boolean {
  return finding.trial.kind === 'race' && finding.check === 'race' && routes[0] === routes[1]
}

function tablesOf({ finding }: StateFinding): readonly string[] {
  return majorTablesOf(finding.differences)
}

/** The reads that have gone stale, and the route or the background work that made them. */
function staleReadsOf({ finding: { cause }, routes }: StateFinding): { reader: string; reads: string[] } | undefined {
  const steps = cause?.steps.filter(({ role }) => role === 'stale read') ?? []
  if (steps.length === 0) return undefined
  const { call, from } = steps[0]!
  return { reader: call === undefined ? from : routes[call]!, reads: steps.map(({ name }) => name) }
}

function stepsOf({ cause }: OperationFinding, role: CauseRole): readonly CauseStep[] {
  return cause?.steps.filter((step) => step.role === role) ?? []
}

function isSameLine(one: CauseStep | undefined, other: CauseStep | undefined): boolean {
  if (one?.source === undefined || other?.source === undefined) return false
  const isSameStatement = one.name === other.name || one.statement?.verb === 'commit'
  return isSameStatement && one.source.file === other.source.file && one.source.line === other.source.line
}

/** Whether two routes go wrong in code that they share. */
function sharesCode(a: OperationFinding, b: OperationFinding): boolean {
  const shares = (role: CauseRole): boolean => isSameLine(stepsOf(a, role)[0], stepsOf(b, role)[0])
  const commitOf = (finding: OperationFinding): CauseStep | undefined =>
    stepsOf(finding, 'missing').find(({ statement }) => statement?.verb === 'commit')
  const isSameCrash =
    a.check === 'crash' && crashSiteOf(a.symptom) !== undefined && crashSiteOf(a.symptom) === crashSiteOf(b.symptom)
  // An ORM that saves whole rows sends the same two statements for bugs in different columns.
  const isSameRace = shares('stale read') && shares('relying write') && sharesDamage(a, b)
  return isSameCrash || isSameLine(commitOf(a), commitOf(b)) || isSameRace
}

function sharesDamage(a: OperationFinding, b: OperationFinding): boolean {
  const [ours, theirs] = [a.differences.map(pathOf), b.differences.map(pathOf)]
  return ours.length === 0 || theirs.length === 0 || ours.some((path) => theirs.includes(path))
}

/** Whether both lack only the entry or the call that follows their own writes, such as a row of a history. */
function losesSameWrite(first: StateFinding, other: StateFinding): boolean {
  const lostWriteOf = (one: StateFinding): CauseStep | undefined => {
    const [table, ...more] = tablesOf(one)
    const lacksOnlyRows = one.finding.differences.every(({ column, now }) => column === undefined && now === undefined)
    if (more.length > 0 || !lacksOnlyRows || stepsOf(one.finding, 'committed').length === 0) return undefined
    return stepsOf(one.finding, 'missing').find(({ to, tables }) =>
      tables.some((name) => table === name || table === `${to}/${name}`),
    )
  }
  const [ours, theirs] = [lostWriteOf(first), lostWriteOf(other)]
  if (ours === undefined || ours.name !== theirs?.name || ours.to !== theirs.to) return false
  return ours.statement?.verb === 'insert' || first.routes[0] === other.routes[0] || isSameLine(ours, theirs)
}

/** Whether both only copy stale values of one table into their new rows of another, such as a history. */
function copiesSameRead(a: OperationFinding, b: OperationFinding): boolean {
  const copyOf = (finding: OperationFinding): string | undefined => {
    const { cause, differences } = finding
    const insert = stepsOf(finding, 'relying write').find(({ statement }) => statement?.verb === 'insert')
    const isInNewRows =
      differences.length > 0 && differences.every(({ column, before }) => column !== undefined && before === undefined)
    const tables = unique(differences.map(({ table }) => table))
    return cause?.kind === 'stale read' && insert && isInNewRows
      ? JSON.stringify([cause.data.table, insert.name, tables])
      : undefined
  }
  return copyOf(a) !== undefined && copyOf(a) === copyOf(b)
}

function isNamesake({ finding: a }: StateFinding, { finding: b }: StateFinding): boolean {
  const isSameKind = a.severity === b.severity && subjectOf(a.warningReasons) === subjectOf(b.warningReasons)
  return (
    isSameKind && a.related.ids.includes(b.id) && (a.check !== 'race' || mayBeSameDamage(a.differences, b.differences))
  )
}

/** `first` is at least as severe as `other`. */
function hasSameCause(first: StateFinding, other: StateFinding): boolean {
  const [a, b] = [first.finding, other.finding]
  const [subject, otherSubject] = [subjectOf(a.warningReasons), subjectOf(b.warningReasons)]
  if (subject !== undefined || otherSubject !== undefined) return subject === otherSubject
  if (sharesCode(a, b) || losesSameWrite(first, other) || copiesSameRead(a, b)) return true
  // They damage different tables. If they also get other responses, they are two branches of their route.
  const responsesOf = ({ trial }: OperationFinding): string =>
    trial.calls
      .map(({ response }) => response)
      .sort()
      .join()
  if (a.id === b.id && a.severity === b.severity && responsesOf(a) !== responsesOf(b)) return false
  // A lock on one read does nothing for another read of the same route.
  const [stale, otherStale] = [staleReadsOf(first), staleReadsOf(other)]
  if (stale !== undefined && stale.reader === otherStale?.reader)
    return stale.reads.some((read) => otherStale.reads.includes(read))
  if (a.id === b.id || a.check !== b.check || a.isPossiblyHarmless !== b.isPossiblyHarmless) return false

  const sharesTable = tablesOf(first).some((table) => tablesOf(other).includes(table))
  const isSameStep =
    first.routes[0] === other.routes[0] && a.trial.step?.name !== undefined && a.trial.step.name === b.trial.step?.name
  // Where a route is not atomic against itself, it is not atomic against the other writers of its data either.
  if (isSameStep) return sharesTable || isSelfRace(first) || isSelfRace(other)
  const isExplained = stale !== undefined && otherStale !== undefined
  const racesSameRoute = isSelfRace(first) && b.trial.kind === 'race' && other.routes.includes(first.routes[0]!)
  return !isExplained && racesSameRoute && sharesTable
}

export function groupFindings<One extends StateFinding>(findings: readonly One[]): (readonly [One, ...One[]])[] {
  const ranked = sortedBy(findings, (one) => [
    Number(one.finding.severity === 'warning'),
    Number(one.finding.isPossiblyHarmless),
    DAMAGES.indexOf(one.finding.damage),
    Number(!isSelfRace(one)),
    one.depth,
  ])
  const causes: [One, ...One[]][] = []
  for (const found of ranked) {
    // Only the first of a group defines its cause, or chains of similar findings would merge different bugs.
    const cause =
      causes.find((members) => members.some((member) => isNamesake(member, found))) ??
      causes.find(([first]) => hasSameCause(first, found))
    if (cause === undefined) causes.push([found])
    else cause.push(found)
  }
  return causes
}

export function factsOfCause(cause: Cause): GroupFacts {
  const findings = cause.map(({ finding }) => finding)
  return {
    related: {
      trials: findings.reduce((sum, { related }) => sum + related.trials, 0),
      ids: unique(findings.flatMap(({ related }) => related.ids)),
      paths: unique(findings.flatMap(({ related }) => related.paths)),
      operations: unique(findings.flatMap(({ related }) => related.operations ?? [])),
    },
    warningReasons:
      cause[0].finding.severity === 'warning'
        ? distinct(findings.flatMap(({ warningReasons = [] }) => warningReasons))
        : [],
    hints: findings.every(({ hints }) => hints.length > 0) ? distinct(findings.flatMap(({ hints }) => hints)) : [],
    isPossiblyHarmless: findings.every(({ isPossiblyHarmless }) => isPossiblyHarmless),
    known: unique(findings.flatMap(({ known }) => known)),
    damage: cause[0].finding.damage,
  }
}
