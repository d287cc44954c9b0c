/** The commands that `setup` and `up` suggest for a first result. */
import { resolve } from 'node:path'
import { quoted } from '../../reports/text/quoted.ts'
import { defaultDirectory, type Layout } from '../cluster/layout.ts'
import type { DeployedSystem } from '../cluster/system/system.ts'
import { composeCommandOf, runsInContainers } from './published.ts'

export function describeClusterUse(layout: Layout, system: DeployedSystem): string {
  const backups = runsInContainers(layout) ? system.membership.backupsOf?.(system) : undefined
  const backupSteps = backups === undefined ? [] : [clientCommandOf(layout, system, backups.exampleRequest)]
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

export function clientCommandOf({ directory }: Layout, system: string | DeployedSystem, request: string): string {
  const name = typeof system === 'string' ? system : system.name
  const isDefault = directory === resolve(defaultDirectory(name))
  const config = typeof system === 'string' ? '' : configFlagOf(system)
  return `petrel client ${name} ${request}${config}${isDefault ? '' : ` --directory ${quoted(directory)}`}`
}

/** The `--config` that a further command needs, with a space before it. */
export function configFlagOf({ source }: DeployedSystem): string {
  return source?.configOption === undefined ? '' : ` --config ${quoted(source.configOption)}`
}

function describeSteps(layout: Layout, steps: readonly string[]): string {
  if (steps.length === 0 && !runsInContainers(layout)) return 'Ctrl-C stops the cluster.'
  const lines = runsInContainers(layout)
    ? ['Next:', startCommandOf(layout), ...steps]
    : ['Next, in another terminal:', ...steps]
  return lines.join('\n  ')
}
