import { quoted } from '../../reports/text/quoted.ts'
import type { RecordingBranch } from '../../runner/branch/branch-recording.ts'
import type { BranchOptions } from './branch-options.ts'

/** The `petrel replay` arguments that repeat one seed of a branch. A token would not include the recording. */
export function commandOf(directory: string, options: BranchOptions, branch: RecordingBranch, seed: string): string {
  const { scenario, for: durationMs, clients, operations, nemesis, machines, config } = options
  const words = [
    ['--branch', String(branch.event)],
    ['--seed', seed],
    ['--scenario', scenario],
    ['--for', durationMs === undefined ? undefined : `${durationMs}ms`],
    ['--clients', clients],
    ['--operations', operations],
    ['--nemesis', nemesis?.join(',')],
    ['--machines', machines],
    ['--config', config],
  ]
  const given = words.flatMap(([name, value]) => (value === undefined ? [] : [`${name} ${quoted(String(value))}`]))
  return [quoted(directory), ...given].join(' ')
}
