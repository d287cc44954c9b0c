/** Divides a finding into the parts that the terminal and the pages lay out. */
import type { CauseRole, CauseStep } from '../../results/finding-cause.ts'
import type { SourceLocation } from '../../../checks/verdict.ts'
import type { OperationFinding, Severity } from '../../results/operation-results.ts'
import type { Violation } from '../../../checks/verdict.ts'
import { type Comparison, comparisonOf } from './comparison.ts'
import { adviceLines, detailLines, otherRoutesLine, requestLines, sentenceOf } from './finding.ts'
import { type Offer, offersOf, type OptionSyntax } from './hints.ts'
import { type Lanes, lanesOf } from './lanes.ts'
import { describeFixes } from './library-fixes.ts'
import { describeOtherDamage, nameOtherDamage } from './other-damage.ts'
import { listBypassingWrites } from './patterns.ts'
import type { Fix } from './remedy-words.ts'

export interface FindingParts {
  readonly id: string
  readonly severity: Severity
  /** It calls the requests A and B, as all later parts do. */
  readonly headline: string
  readonly comparison: Comparison
  /** What A and B are, and when they meet. */
  readonly requests: readonly string[]
  readonly lanes: Lanes | undefined
  readonly location: SourceLocation | undefined
  readonly fixes: readonly Fix[]
  readonly advice: readonly string[]
  readonly context: readonly string[]
  readonly offers: readonly Offer[]
  readonly isCompact?: boolean
}

export interface PartOptions {
  /** Leaves out the alternative fixes, most differences and the details of the trial. */
  readonly isBrief?: boolean | undefined
  /** Also cuts long statements and values, and only names the damage of other trials. */
  readonly isCompact?: boolean | undefined
  readonly optionSyntax?: OptionSyntax | undefined
}

/** The finding's data has all of them. */
const MAX_DIFFERENCES = { brief: 2, full: 8 }
const FRAME_LINES_AFTER = 1

/** The step whose line is most likely to change comes first. */
const ROLES_TO_FIX: readonly CauseRole[] = [
  'stale read',
  'relying write',
  'repeated',
  'missing',
  'committed',
  'write',
  'read',
]

export function partsOf(
  { property: id, summary, because, finding }: Violation,
  options: PartOptions = {},
): FindingParts {
  const { isBrief = false, isCompact = false } = options
  if (finding === undefined) {
    const comparison = { expected: [], received: [] }
    const none = { comparison, requests: [], lanes: undefined, location: undefined, fixes: [], advice: [], offers: [] }
    return { id, severity: 'error', headline: `${summary}.`, context: because, ...none }
  }
  const fixes = describeFixes(finding)
  return {
    id,
    severity: finding.severity ?? 'error',
    headline: sentenceOf(finding),
    comparison: comparisonOf(finding, MAX_DIFFERENCES[isBrief ? 'brief' : 'full'], isCompact),
    requests: requestLines(finding),
    lanes: lanesOf(finding),
    location: locationOf(finding),
    fixes: isBrief ? fixes.slice(0, 1) : fixes,
    advice: adviceLines(finding),
    context: [
      ...(isCompact ? nameOtherDamage(finding) : describeOtherDamage(finding)),
      ...otherRoutesLine(finding),
      ...(isBrief ? [] : detailLines(finding)),
    ],
    offers: offersOf(finding, options.optionSyntax, isBrief),
    isCompact,
  }
}

export function findStepToFix({ cause }: OperationFinding): CauseStep | undefined {
  const { steps = [] } = cause ?? {}
  const ranked = [
    ...steps.filter(({ role }) => role === 'caught error' || role === 'empty transaction'),
    ...steps.filter(({ statement }) => statement?.verb === 'commit'),
    ...listBypassingWrites(steps),
    ...ROLES_TO_FIX.flatMap((role) => steps.filter((step) => step.role === role)),
  ]
  return ranked.find(({ source }) => source !== undefined)
}

export function locationOf(finding: OperationFinding): SourceLocation | undefined {
  const { symptom, trial } = finding
  const ofCause = findStepToFix(finding)?.source
  const place = (symptom.kind === 'crash' ? symptom.frame : undefined) ?? trial.step?.source
  const [, file, line] = /^(.+?):(\d+)(?::\d+)?$/.exec(place ?? '') ?? []
  return ofCause ?? (file === undefined ? undefined : { file, line: Number(line) })
}

/** The numbered lines around a location, without their common indentation. */
export function codeFrameOf(location: SourceLocation): readonly { readonly text: string; readonly isOwn: boolean }[] {
  const { line, code, indent = '', before = [], after = [] } = location
  if (code === undefined) return []
  const lines = [...before, indent + code, ...after.slice(0, FRAME_LINES_AFTER)].map((text) =>
    text.replaceAll('\t', '  '),
  )
  const margin = Math.min(...lines.map((text) => text.search(/\S/)).filter((column) => column >= 0))
  return lines.map((text, index) => {
    const isOwn = index === before.length
    const number = String(line - before.length + index).padStart(String(line + FRAME_LINES_AFTER).length)
    return { text: `${isOwn ? '>' : ' '} ${number} | ${text.slice(margin)}`.trimEnd(), isOwn }
  })
}
