import type { RunPlan } from '../../explore/result.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { UsageError } from '../../explore/usage-error.ts'
import { outsidePromises } from '../../programs/host/microtasks.ts'
import type { Catalogue } from '../../runner/project/catalogue.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { fillTerminal } from '../../runner/terminal/full-screen.ts'
import { print } from '../../runner/terminal/output.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import { Keeper } from './keeper.ts'
import { Viewer } from './viewer.ts'

/** Opens a run in the viewer. On exit, prints the command that reopens the last branch. */
export async function watchRun(catalogue: Catalogue, scenario: Scenario, plan: RunPlan): Promise<number> {
  const { stdin, stdout } = process
  if (!stdin.isTTY || !stdout.isTTY)
    throw new UsageError(
      'no-terminal',
      '--watch needs an interactive terminal. Run it without piping or redirecting input and output.',
    )
  const keeper = new Keeper(catalogue, scenario)
  const viewer = await outsidePromises(() => new Viewer(scenario.name, keeper, plan))
  const style = styleFor(stdout)
  const screen = {
    press: (key: string) => viewer.press(key),
    tick: () => viewer.tick(),
    draw: (size: { readonly columns: number; readonly rows: number }) => viewer.draw(size, style),
  }
  const signal = await outsidePromises(() => fillTerminal(screen, stdin, stdout))
  if (signal !== undefined) return ExitCode.interrupted
  print(`To see this run again: ${await outsidePromises(() => keeper.commandFor(viewer.session.playback.plan))}`)
  return ExitCode.pass
}
