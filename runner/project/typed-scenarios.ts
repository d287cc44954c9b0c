import type { Scenario } from '../../explore/scenario/scenario.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import {
  type MaelstromNode,
  type MaelstromSettings,
  maelstromWith,
  type WorkloadName,
} from '../../scenarios/maelstrom/maelstrom.ts'
import { workloads } from '../../scenarios/maelstrom/workloads/index.ts'
import type { AnyMachine } from '../../sim/machine/machine.ts'
import { type TypedProgram, typedProgram } from './typed-program.ts'
import { specOf } from '../../nodejs/program-options.ts'
import { maelstromProgram } from '../../nodejs/maelstrom/wire.ts'

export type { MaelstromSettings }

export const WORKLOADS: readonly string[] = Object.keys(workloads)

/** The `petrel maelstrom` scenarios with these names. Each takes its program from the run's settings. */
export function typedScenarios(
  names: readonly string[],
  defaults: Partial<MaelstromSettings> = {},
): readonly Scenario[] {
  return (Object.keys(workloads) as WorkloadName[])
    .map((workload) => ({ name: typedScenario(workload), workload }))
    .filter(({ name }) => names.includes(name))
    .map(({ name, workload }) => maelstromWith({ name, workload, defaults, node: (node) => nodeOf(node, workload) }))
}

export function typedScenario(workload: string): string {
  return `maelstrom-${workload}`
}

function nodeOf(node: MaelstromNode, workload: WorkloadName): AnyMachine {
  const file = typedProgram(node.settings)
  if (file === undefined) {
    const refuse = (): never => {
      throw new UsageError('no-program', `This scenario needs a program. Run: petrel maelstrom ${workload} ./server.ts`)
    }
    // Return a stub, because workers build the default topology to find out whether the nodes are programs.
    return { start: refuse, onMessage: refuse, onKernel: refuse }
  }
  const { arguments: given } = node.settings as Partial<TypedProgram>
  return maelstromProgram(specOf(file, given === undefined ? {} : { arguments: given }, new Error('called')), node)
}
