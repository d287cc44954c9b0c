/** One process of a chain. It sends its result to the parent, reports its cost on request and exits with the parent. */
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { layoutOf } from '../../systems/cluster/layout.ts'
import { hostMachine } from '../../runtime/host/host-machine.ts'
import { runSession } from '../../systems/pipeline/client/run-session.ts'
import { pipelineNode } from '../../systems/pipeline/node.ts'
import { coffeeShopSystem } from '../../systems/coffee-shop/system.ts'
import { findTables } from '../../systems/pipeline/tables/find-tables.ts'
import { type BareChain, bareRoles } from './bare-chain.ts'
import { beginProfile, type Shares } from './shares.ts'

export interface Member {
  readonly kind: 'petrel' | 'bare'
  readonly role: string
  readonly chain: BareChain
  readonly isProfiled: boolean
}

export interface Cost {
  readonly processorMs: number
  readonly peakMebibytes: number
  readonly shares: Shares
}

async function petrelRole({ role, chain }: Member): Promise<unknown> {
  const { folder, data, gatewayPort } = chain
  if (role !== 'client')
    return hostMachine(await pipelineNode(coffeeShopSystem, layoutOf(folder), role)).then(() => null)
  const results = join(folder, 'results')
  mkdirSync(results)
  const tables = coffeeShopSystem.pipeline(1).sources.map(({ name }) => name)
  const session = await runSession({
    system: coffeeShopSystem,
    gateway: { host: '127.0.0.1', port: gatewayPort },
    results,
    data,
    files: findTables(data, tables).files,
    reading: {},
    top: 1,
    cancelled: new AbortController().signal,
    stopped: new AbortController().signal,
    onProgress: () => undefined,
    say: () => undefined,
  })
  return session!.folder
}

process.once('disconnect', () => process.exit())
const member = JSON.parse(process.argv[2]!) as Member
const endProfile = member.isProfiled ? await beginProfile() : async (): Promise<Shares> => ({})
const result = member.kind === 'petrel' ? await petrelRole(member) : await bareRoles[member.role]!(member.chain)
process.once('message', async () => {
  const shares = await endProfile()
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage()
  const cost: Cost = { processorMs: (userCPUTime + systemCPUTime) / 1_000, peakMebibytes: maxRSS / 1_024, shares }
  process.send!(cost)
})
process.send!(result ?? null)
