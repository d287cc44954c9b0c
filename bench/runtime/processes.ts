import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import type { Figure } from '../../reports/documents/json.ts'
import { median } from '../measure.ts'

const STARTS = 7
const FEW_RUNS = 100
const MANY_RUNS = 10_000

/** The startup time of `petrel --version`, compared with that of Node itself. */
export function start(): readonly Figure[] {
  const command = fileURLToPath(new URL('../../cli.js', import.meta.url))
  const pairs = Array.from({ length: STARTS }, () => ({
    node: startMs(['-e', '0']),
    petrel: startMs([command, '--version']),
  }))
  return [
    { name: 'start', value: median(pairs.map(({ petrel }) => petrel)), unit: 'ms' },
    { name: 'start-node', value: median(pairs.map(({ node }) => node)), unit: 'ms' },
  ]
}

function startMs(args: readonly string[]): number {
  // Node parses these certificates at every start, which would measure the host's set-up.
  const { NODE_EXTRA_CA_CERTS: _certificates, ...env } = process.env
  const startedMs = performance.now()
  spawnSync(process.execPath, args, { env })
  return performance.now() - startedMs
}

/** Compares peak memory after many runs and after few. The runs are short, because the aim is to find leaks. */
export function memory(): readonly Figure[] {
  const few = peakMebibytes(FEW_RUNS)
  const many = peakMebibytes(MANY_RUNS)
  return [
    { name: 'memory', value: many, unit: `MiB peak memory over ${MANY_RUNS} runs` },
    { name: 'memory/few', value: many / few, unit: 'ratio' },
  ]
}

function peakMebibytes(runs: number): number {
  const script = fileURLToPath(new URL('../simulation/memory.js', import.meta.url))
  const { stdout } = spawnSync(process.execPath, [script, String(runs)], { encoding: 'utf8' })
  return Number(stdout)
}
