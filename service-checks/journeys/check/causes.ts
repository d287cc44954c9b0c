/** Groups the findings of all states by their cause. */
import { DAMAGES } from '../../results/finding-cause.ts'
import type { OperationFinding } from '../../results/operation-results.ts'
import { differsOnlyInTimes } from '../../../sim/encoding/time-cells.ts'
import { distinct, sortedBy, unique } from '../../search/data/lists.ts'
import { selectDistinctDamages } from '../../search/explain/damage.ts'
import type { GroupFacts } from '../../search/explain/finding.ts'
import { majorTablesOf } from '../../search/explain/groups.ts'
import { hasSameCause, isRecurrence, isSelfRace, type StateFinding } from './same-cause.ts'

export type { StateFinding }

/** Findings that one change fixes, the worst first. */
export type Cause = readonly [StateFinding, ...StateFinding[]]

export function groupFindings<One extends StateFinding>(findings: readonly One[]): (readonly [One, ...One[]])[] {
  const causes: [One, ...One[]][] = []
  for (const found of sortedBy(findings, rankFinding)) {
    const recurring = causes.find((members) => members.some(({ finding }) => isRecurrence(finding, found.finding)))
    // Only the first of a group defines its cause, or chains of similar findings would merge different bugs.
    const cause = recurring ?? causes.find(([first]) => hasSameCause(first, found))
    if (cause === undefined) causes.push([found])
    else cause.push(found)
  }
  return causes
}

/** Returns the sort key of a finding. The worst finding comes first, and among equals the simplest. */
function rankFinding(found: StateFinding): number[] {
  const { severity, isPossiblyHarmless, damage, differences } = found.finding
  const damagedTables = majorTablesOf(differences).length
  return [
    Number(severity === 'warning'),
    Number(isPossiblyHarmless),
    Number(differsOnlyInTimes(found.finding)),
    DAMAGES.indexOf(damage),
    Number(!isSelfRace(found)),
    -damagedTables,
    found.depth,
  ]
}

export function factsOfCause(cause: Cause): GroupFacts {
  const findings = cause.map(({ finding }) => finding)
  const worst = cause[0].finding
  const warningReasons = distinct(findings.flatMap((finding) => finding.warningReasons ?? []))
  const doOptionsClearAll = findings.every(({ hints }) => hints.length > 0)
  return {
    related: { ...mergeRelated(findings.map(({ related }) => related)), staleReaders: listStaleReaders(cause) },
    warningReasons: worst.severity === 'warning' ? warningReasons : [],
    guesses: worst.severity === 'warning' ? distinct(findings.flatMap(({ guesses = [] }) => guesses)) : [],
    hints: doOptionsClearAll ? distinct(findings.flatMap(({ hints }) => hints)) : [],
    isPossiblyHarmless: findings.every(({ isPossiblyHarmless }) => isPossiblyHarmless),
    known: unique(findings.flatMap(({ known }) => known)),
    damage: worst.damage,
  }
}

/**
 * Lists the routes whose reads go stale. Two routes that race with each other, and both decide on a read, need the same
 * fix in two places.
 */
function listStaleReaders(cause: Cause): readonly string[] | undefined {
  const mutual = cause.filter(({ finding }) => finding.cause?.kind === 'stale read' && finding.cause.data.alsoIn)
  return mutual.length === 0 ? undefined : unique(mutual.flatMap(({ routes }) => routes))
}

function mergeRelated(all: readonly OperationFinding['related'][]): OperationFinding['related'] {
  return {
    trials: all.reduce((sum, { trials }) => sum + trials, 0),
    ids: unique(all.flatMap(({ ids }) => ids)),
    paths: unique(all.flatMap(({ paths }) => paths)),
    operations: unique(all.flatMap(({ operations = [] }) => operations)),
    repairedSteps: unique(all.flatMap(({ repairedSteps = [] }) => repairedSteps)),
    damages: selectDistinctDamages(all.flatMap(({ damages = [] }) => damages)),
  }
}
