/**
 * A child process that steps through a long run in the terminal viewer and writes its HTML report. It prints the CPU
 * times and the viewer's memory use.
 */
import { Keeper } from '../../commands/learn/keeper.ts'
import { Viewer } from '../../commands/learn/viewer.ts'
import { documentOf, toldRun } from '../../commands/report/document.ts'
import { planRun } from '../../explore/plan/plan-run.ts'
import { openPlan } from '../../runner/sweep/project-tokens.ts'
import { raftKv } from '../../scenarios/raft-kv.ts'
import { executeRun } from '../../explore/run/run.ts'

const SIZE = { columns: 120, rows: 40 }
const STEPS = 200

/** The measurements for one run length. */
export interface LongRun {
  readonly events: number
  readonly runMs: number
  readonly openMs: number
  readonly jumpMs: number
  readonly slowestStepMs: number
  readonly mebibytes: number
  readonly pageMs: number
}

const durationMs = Number(process.argv[2])
const operations = Math.round(durationMs / 15)
const plan = planRun(raftKv, 1, { ...raftKv.defaults, durationMs, operations })
const catalogue = { scenarios: [raftKv], defaults: [], configPath: undefined, files: [] }

function processorMs(work: () => void): number {
  const before = process.cpuUsage()
  work()
  const { user, system } = process.cpuUsage(before)
  return (user + system) / 1000
}

let viewer!: Viewer
/** Presses a key, waits until the viewer reaches `event` and redraws. */
function press(key: string, event: number): void {
  viewer.press(key)
  while (viewer.session.event !== event) viewer.tick()
  viewer.draw(SIZE, { colour: 1, unicode: true })
}

const runMs = processorMs(() => void executeRun(raftKv, plan))
const openMs = processorMs(() => {
  viewer = new Viewer(raftKv.name, new Keeper(catalogue, raftKv), plan)
})
const { length } = viewer.session.playback
const jumpMs = processorMs(() => press('G', length))
const back = Array.from({ length: STEPS }, (_, step) => processorMs(() => press('p', length - step - 1)))
const on = Array.from({ length: STEPS }, (_, step) => processorMs(() => press('n', length - STEPS + step + 1)))
const mebibytes = process.resourceUsage().maxRSS / 1024
const pageMs = processorMs(() => {
  const { run, result } = openPlan(catalogue, raftKv, plan)
  for (const _piece of documentOf(toldRun(run, result, 'TOKEN'), 'html').text);
})
const measured: LongRun = {
  events: length,
  runMs,
  openMs,
  jumpMs,
  slowestStepMs: Math.max(...back, ...on),
  mebibytes,
  pageMs,
}
process.stdout.write(JSON.stringify(measured))
