/** What to do instead, when a command is given on the wrong side of a container's boundary. */
import { quoted } from '../../reports/text/quoted.ts'
import { warn } from '../../runner/terminal/output.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import type { Layout } from '../../systems/cluster/layout.ts'
import type { AnySystem } from '../../systems/cluster/system/system.ts'
import { publishesEveryNode } from '../../systems/compose/cluster-plan.ts'
import { isInsideContainer } from '../../systems/compose/inside.ts'
import { containerPath } from '../../systems/compose/project.ts'
import { composeCommandOf } from '../../systems/compose/published.ts'
import { clientCommandOf, startCommandOf } from './next-steps.ts'

const SAVING_REQUESTS: ReadonlySet<string> = new Set(['backup', 'checkpoint', 'recover'])

const MEMBER_REQUESTS: ReadonlySet<string> = new Set(['add', 'remove', 'replace'])

export function warnIfLostWithContainer(system: AnySystem, [action = '']: readonly string[]): void {
  if (!isInsideContainer()) return
  if (SAVING_REQUESTS.has(action))
    warn('Files in a container are deleted with it. Run this command on the host, without docker compose.')
  if (MEMBER_REQUESTS.has(action) && publishesEveryNode(system))
    warn('A container cannot change compose.yaml. For that, run this command on the host, without docker compose.')
}

export function describeRestoreInContainers(layout: Layout, system: string, folder: string): string {
  return [
    'A checkpoint is restored into running containers:',
    startCommandOf(layout),
    clientCommandOf(layout, system, `restore ${quoted(folder)}`),
  ].join('\n  ')
}

export function describeRecoveryInContainers(layout: Layout, system: string, server: NodeId, file: string): string {
  const compose = composeCommandOf(layout)
  const copy = `survivor-${server}`
  return [
    `The disk of ${server} is in a volume. Copy it to the host, and recover from the copy:`,
    `${compose} stop ${server}`,
    `mkdir -m 700 ${copy} ${copy}/configuration ${copy}/data ${copy}/data/${server}`,
    `${compose} cp ${server}:${containerPath(system, 'configuration')}/. ${copy}/configuration`,
    `${compose} cp ${server}:${containerPath(system, 'data', server)}/. ${copy}/data/${server}`,
    `petrel client ${system} recover ${server} ${quoted(file)} --directory ${copy}`,
  ].join('\n  ')
}
