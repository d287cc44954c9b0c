import type { Figure } from '../../reports/documents/json.ts'
import { Site } from './site.ts'
import { DIRECTORY } from './stores.ts'
import { atTwoSizes, type Measured } from './two-sizes.ts'

const ROW_OPTIONS = { 'coffee-shop': '--transactions', 'bike-rides': '--trips' } as const
const NODES = ['broker', 'gateway', 'worker-1', 'worker-2']

type Pipeline = keyof typeof ROW_OPTIONS

/** The broker, the gateway and two workers compute one job. */
export function pipelineGrowth(system: Pipeline, rows = 300_000): Promise<readonly Figure[]> {
  return atTwoSizes(`growth-${system}`, 'row', rows, (size) => measure(system, size))
}

async function measure(system: Pipeline, rows: number): Promise<Measured> {
  await using site = await Site.open()
  await site.run('data', system, ROW_OPTIONS[system], rows, '--out', 'input')
  await site.run('setup', system, '--workers', 2, '--monitors', 0, '--base-port', site.basePort, ...DIRECTORY)
  for (const id of NODES) site.startNode(system, id, ...DIRECTORY)
  const atStart = await site.untilReady()
  const startedMs = performance.now()
  await site.run('client', system, ...DIRECTORY, '--data', 'input', '--results', 'results')
  const duration = { name: 'duration', value: (performance.now() - startedMs) / 1000, unit: 's' }
  return { usages: await site.readUsages(atStart), figures: [duration] }
}
