import { monitor, type MonitorConfiguration } from '../../../nodes/monitor/monitor.ts'
import { monitorState } from '../../../nodes/monitor/properties/looking.ts'
import type { MonitorState } from '../../../nodes/monitor/state/monitor.ts'
import { computer, type ComputerState } from '../../../nodes/monitor/trial/computer.ts'
import { trialProtocol, type Trouble } from '../../../nodes/monitor/trial/messages.ts'
import { watchedWorker } from '../../../nodes/monitor/trial/worker.ts'
import type { AnyMachine } from '../../../sim/machine/machine.ts'
import { World } from '../../../sim/world.ts'

const MONITORS = ['m1', 'm2', 'm3']
const WORKERS = ['w1', 'w2']

/** Three monitors and two workers, with the timeouts of production, on a network that loses nothing. */
export class WatchedPipeline {
  readonly world: World

  constructor(
    configuration: Partial<MonitorConfiguration> = {},
    troubles: readonly (readonly [string, Trouble])[] = [],
  ) {
    const nodes = [...WORKERS, ...MONITORS].map((node) => ({ node, supervisor: node }))
    const machineOf = (id: string): AnyMachine =>
      MONITORS.includes(id) ? monitor({ monitors: MONITORS, nodes, ...configuration }) : watchedWorker()
    this.world = new World({
      seed: 1,
      protocol: trialProtocol,
      network: { latencyMs: [5, 5], loss: 0, duplication: 0 },
      syncMs: [1, 1],
      superviseMs: [50, 50],
      trace: true,
      nodes: [
        ...[...WORKERS, ...MONITORS].map((id) => ({
          id,
          role: 'computer',
          machine: () => computer({ machine: () => machineOf(id) }),
        })),
        ...troubles.map(([node, trouble], place) => ({
          id: `c${place + 1}`,
          role: 'client',
          machine: (): AnyMachine => ({
            start: (ctx) => {
              ctx.send(node, { type: 'Befall', id: place, trouble })
              return {}
            },
            onMessage: () => {},
          }),
        })),
      ],
    })
  }

  monitor(id: string): MonitorState {
    return monitorState(this.world.node(id))!
  }

  process(id: string): ComputerState['process'] {
    return this.world.state<ComputerState>(id)?.process
  }

  get leaders(): readonly string[] {
    return MONITORS.filter((id) => monitorState(this.world.node(id))?.standing === 'leading')
  }

  /** The time, node and detail of each note with this name. */
  notes(event: string): readonly { readonly atMs: number; readonly by: string; readonly detail: unknown }[] {
    return this.world.trace!.events.flatMap(({ atUs, node, notes = [] }) =>
      notes.filter((note) => note.event === event).map(({ detail }) => ({ atMs: atUs / 1000, by: node!, detail })),
    )
  }
}
