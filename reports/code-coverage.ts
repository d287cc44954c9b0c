import { columnsOf, glyphsOf, type Style } from './text/style.ts'
import { clip, printable } from './text/text.ts'
import { count } from './text/words.ts'

/**
 * `function` is a function's body, `true` and `false` are the outcomes of a condition, and `operand` is the right
 * side of `&&`, `||` or `??`.
 */
export type BranchKind = 'function' | 'true' | 'false' | 'operand' | 'case' | 'loop' | 'catch'

export interface Tally {
  readonly executed: number
  readonly total: number
}

/** A branch or a function that no run executed. */
export interface MissedBranch {
  readonly kind: BranchKind
  readonly line: number | undefined
  readonly functionName: string | undefined
  readonly code: string
  /** True if it is inside other code that no run executed. */
  readonly isNested: boolean
}

export interface FileCoverage {
  readonly file: string
  readonly branches: Tally
  readonly functions: Tally
  readonly missed: readonly MissedBranch[]
}

/** The result of `petrel run --coverage`. */
export interface CodeCoverage {
  readonly branches: Tally
  readonly functions: Tally
  readonly files: readonly FileCoverage[]
}

const LABELS: Readonly<Record<BranchKind, string>> = {
  function: 'never called',
  true: 'never true',
  false: 'never false',
  operand: 'never evaluated',
  case: 'never matched',
  loop: 'never entered',
  catch: 'never caught',
}
const LABEL_COLUMNS = Math.max(...Object.values(LABELS).map(({ length }) => length))

/** Lists the outermost code that no run executed, file by file, and then the totals. */
export function codeCoverageReport({ branches, functions, files }: CodeCoverage, style: Style): string {
  if (files.length === 0)
    return 'Coverage: no state machine was measured. Check --coverage-include and --coverage-exclude.\n\n'
  const sections = files.filter(({ missed }) => missed.length > 0).map((file) => fileSection(file, style))
  return [...sections, `Coverage: ${share(branches, 'branches')}, ${share(functions, 'functions')}\n\n`].join('\n')
}

function fileSection({ file, branches, missed }: FileCoverage, style: Style): string {
  const listed = missed.filter(({ isNested }) => !isNested)
  const placeColumns = Math.max(...listed.map((branch) => placeOf(branch).length))
  const rows = listed.map((branch) => {
    const row = `  ${placeOf(branch).padEnd(placeColumns)}  ${LABELS[branch.kind].padEnd(LABEL_COLUMNS)}  ${branch.code}`
    return clip(printable(row, style), columnsOf(style), glyphsOf(style).ellipsis)
  })
  return [`${printable(file, style)}: ${share(branches, 'branches')}`, ...rows, ''].join('\n')
}

function placeOf({ line, functionName }: MissedBranch): string {
  return line === undefined ? (functionName ?? '(top level)') : `line ${line}`
}

/** Rounds down, so that only complete coverage reads 100%. */
function share({ executed, total }: Tally, noun: string): string {
  const percentage = total === 0 ? 100 : Math.floor((1_000 * executed) / total) / 10
  return `${count(executed)} of ${count(total)} ${noun} (${percentage}%)`
}
