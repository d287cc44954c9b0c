import type { RunPlan } from '../../explore/result.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'
import type { Catalogue } from '../../runner/project/catalogue.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { fillTerminal, type FullScreen } from '../../runner/terminal/full-screen.ts'
import { print } from '../../runner/terminal/output.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import { Keeper } from './keeper.ts'
import { Viewer } from './viewer.ts'
import { withBaseline } from '../../explore/causes/baseline.ts'
import { executeRun } from '../../explore/run/run.ts'
import { activityData } from '../../reports/activity/activity-data.ts'
import { activityOf, redactorOf } from '../../reports/activity/readable.ts'
import { StepViewer } from '../../reports/activity/step-viewer.ts'
import type { RunPageData } from '../../reports/run-page/data.ts'

/** Opens a run in the viewer. On exit, prints the command that reopens the last branch. */
export async function watchRun(catalogue: Catalogue, scenario: Scenario, plan: RunPlan): Promise<number> {
  requireTerminal()
  const keeper = new Keeper(catalogue, scenario)
  const steps = scenario.scripted === true ? await outsidePromises(() => stepViewer(scenario, plan)) : undefined
  const openEvents = (): Viewer => new Viewer(scenario.name, keeper, plan)
  let events = steps === undefined ? await outsidePromises(openEvents) : undefined
  const code = await show({
    press: (key) => {
      if (events !== undefined || key !== 'e' || steps!.isSearching) return (events ?? steps!).press(key)
      events = openEvents()
      return true
    },
    tick: () => (events ?? steps!).tick(),
    draw: (size, style) => (events ?? steps!).draw(size, style),
  })
  if (code === ExitCode.pass)
    print(
      `To see this run again: ${await outsidePromises(() => keeper.commandFor(events?.session.playback.plan ?? plan))}`,
    )
  return code
}

/** Steps through the run in an HTML report. */
export async function watchPage({ title, summary, activity }: RunPageData): Promise<number> {
  if (activity?.why === undefined)
    throw new UsageError(
      'not-a-token',
      'This report has no steps for the terminal viewer. Open it in a browser, or pass its token.',
    )
  requireTerminal()
  return await show(new StepViewer(`${title}: ${summary}`, activity))
}

function stepViewer(scenario: Scenario, plan: RunPlan): StepViewer | undefined {
  const { trace, violations, verdict } = withBaseline(scenario, plan, executeRun(scenario, plan, { trace: true }))
  const activity = activityOf(trace)
  const { violation, faults } = redactorOf(trace)({ violation: violations[0], faults: plan.faults })
  const title = `${scenario.name}: ${violation?.summary ?? verdict}`
  return activity && new StepViewer(title, activityData(activity, violation, faults), 'e events  ')
}

function requireTerminal(): void {
  if (!process.stdin.isTTY || !process.stdout.isTTY)
    throw new UsageError(
      'no-terminal',
      '--watch needs an interactive terminal. Run it without piping or redirecting input and output.',
    )
}

async function show(viewer: Pick<StepViewer, 'press' | 'tick' | 'draw'>): Promise<number> {
  const style = styleFor(process.stdout)
  const screen: FullScreen = {
    press: (key) => viewer.press(key),
    tick: () => viewer.tick(),
    draw: (size) => viewer.draw(size, style),
  }
  const signal = await outsidePromises(() => fillTerminal(screen, process.stdin, process.stdout))
  return signal === undefined ? ExitCode.pass : ExitCode.interrupted
}
