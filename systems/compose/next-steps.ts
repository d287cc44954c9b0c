/** The commands that `setup` and `up` suggest for a first result. */
import { resolve } from 'node:path'
import { quoted } from '../../reports/text/quoted.ts'
import { defaultDirectory, type Layout } from '../cluster/layout.ts'
import type { DeployedSystem } from '../cluster/system/system.ts'
import { composeCommandOf, runsInContainers } from './published.ts'

export function describeClusterUse(layout: Layout, system: DeployedSystem): string {
  const backups = runsInContainers(layout) ? system.membership.backupsOf?.(system) : undefined
  const backupSteps = backups === undefined ? [] : [clientCommandOf(layout, system.name, backups.exampleRequest)]
  return describeSteps(layout, [...system.membership.nextSteps(layout, system), ...backupSteps])
}

export function describePipelineUse(layout: Layout, system: string): string {
  const data = `${system}-input`
  return describeSteps(layout, [
    `petrel data ${system} --out ${data}`,
    clientCommandOf(layout, system, `--data ${data} --results answers`),
  ])
}

export function startCommandOf(layout: Layout): string {
  return `${composeCommandOf(layout)} up --build --wait`
}

export function clientCommandOf({ directory }: Layout, system: string, request: string): string {
  const isDefault = directory === resolve(defaultDirectory(system))
  return `petrel client ${system} ${request}${isDefault ? '' : ` --directory ${quoted(directory)}`}`
}

function describeSteps(layout: Layout, steps: readonly string[]): string {
  const lines = runsInContainers(layout)
    ? ['Next:', startCommandOf(layout), ...steps]
    : ['Next, in another terminal:', ...steps]
  return lines.join('\n  ')
}
