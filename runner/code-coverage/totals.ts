import type { CodeCoverage, FileCoverage, MissedBranch, Tally } from '../../reports/code-coverage.ts'
import type { ScriptBranch } from './branches.ts'
import { isBundledMachine, locator } from './sources.ts'
import type { MeasuredScript } from './worker.ts'

interface LocatedBranch extends MissedBranch {
  readonly file: string
  readonly hasRun: boolean
}

/** Adds the scripts of one worker. A branch has run if it ran in any worker. */
export function mergeScripts(known: Map<string, MeasuredScript>, scripts: readonly MeasuredScript[]): void {
  for (const script of scripts) {
    const before = known.get(script.path)?.branches
    const merge = (branch: ScriptBranch, index: number): ScriptBranch =>
      before?.[index]?.hasRun === true ? before[index] : branch
    known.set(script.path, { ...script, branches: script.branches.map(merge) })
  }
}

/** Groups the branches by source file, in the order of the file names. */
export function coverageOf(
  scripts: readonly MeasuredScript[],
  isReported: (file: string, isBundled: boolean) => boolean,
): CodeCoverage {
  const byFile = new Map<string, LocatedBranch[]>()
  for (const script of scripts)
    for (const branch of locatedBranches(script)) {
      if (byFile.has(branch.file)) byFile.get(branch.file)!.push(branch)
      else if (isReported(branch.file, isBundledMachine(script.path))) byFile.set(branch.file, [branch])
    }
  const files = [...byFile.keys()].sort().map((file): FileCoverage => {
    const branches = byFile.get(file)!
    const missed = branches.filter(({ hasRun }) => !hasRun).map(({ file: _file, hasRun: _hasRun, ...rest }) => rest)
    return { file, ...talliesOf(branches), missed }
  })
  return { ...talliesOf([...byFile.values()].flat()), files }
}

function locatedBranches(script: MeasuredScript): readonly LocatedBranch[] {
  const locate = locator(script)
  const inSourceOrder = [...script.branches].sort((one, other) => one.offset - other.offset)
  return inSourceOrder.map((branch) => {
    const { kind, functionName, parent, hasRun } = branch
    const isNested = parent !== undefined && !script.branches[parent]!.hasRun
    return { ...locate(branch), kind, functionName, isNested, hasRun }
  })
}

function talliesOf(all: readonly LocatedBranch[]): Pick<CodeCoverage, 'branches' | 'functions'> {
  const tally = (branches: readonly LocatedBranch[]): Tally => ({
    executed: branches.filter(({ hasRun }) => hasRun).length,
    total: branches.length,
  })
  return {
    branches: tally(all.filter(({ kind }) => kind !== 'function')),
    functions: tally(all.filter(({ kind }) => kind === 'function')),
  }
}
