/** Reads and resets the stores of a world between the requests that it tries. */
import { changesBetween } from '../../../stores/contract/change-tracker.ts'
import type { ScriptRun } from '../../script/script-run.ts'
import { queryContext } from '../../script/service-handle.ts'
import type { StoreSnapshot, StoreState } from '../../../stores/contract/service-provider.ts'
import type { ChangedRow } from './effects.ts'
import { queryOf } from './player.ts'

/** The data at one moment. A later checkpoint of the same stores replaces it. */
export interface Checkpoint {
  changedRows(): Promise<ChangedRow[]>
  restore(): Promise<void>
}

export class WorldStores {
  private readonly stores: readonly (readonly [service: string, StoreState])[]

  constructor(run: ScriptRun) {
    this.stores = run.services.replicas.flatMap((replica) => {
      const { name, provider } = replica.plan
      return provider?.state === undefined
        ? []
        : [[name, provider.state(queryOf(run, replica), queryContext(run, name))] as const]
    })
  }

  get canReset(): boolean {
    return this.stores.length > 0 && this.stores.every(([, store]) => store.save !== undefined)
  }

  has(service: string): boolean {
    return this.stores.some(([name]) => name === service)
  }

  async checkpoint(): Promise<Checkpoint> {
    const before = await this.snapshots()
    const restorers: (() => Promise<void>)[] = []
    for (const [, store] of this.stores) restorers.push(await store.save!())
    return {
      changedRows: () => this.changedRows(before),
      restore: async () => {
        for (const restore of restorers) await restore()
      },
    }
  }

  private async snapshots(): Promise<StoreSnapshot[]> {
    const snapshots: StoreSnapshot[] = []
    for (const [, store] of this.stores) snapshots.push(await store.snapshot())
    return snapshots
  }

  private async changedRows(before: readonly StoreSnapshot[]): Promise<ChangedRow[]> {
    const after = await this.snapshots()
    return this.stores.flatMap(([service], at) =>
      Object.entries(changesBetween(before[at]!, after[at]!).tables).flatMap(([table, { removed, added, key }]) => [
        ...removed.map((row) => ({ service, table, key, row, identity: JSON.stringify([service, table, row]) })),
        ...added.map((row) => ({ service, table, key, row, identity: undefined })),
      ]),
    )
  }
}
