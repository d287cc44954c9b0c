import type { Lesson } from '../../explore/session/lesson.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { colours, columnsOf, type Style } from '../../reports/text/style.ts'
import { wrap } from '../../reports/text/text.ts'
import { findLesson, lessons } from '../../runner/project/lessons.ts'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { fillTerminal } from '../../runner/terminal/full-screen.ts'
import { print } from '../../runner/terminal/output.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import { AutoPlay } from './auto-play.ts'
import { Keeper } from './keeper.ts'
import { Viewer } from './viewer.ts'

/** Lists the lessons or starts one. Returns the exit code. */
export async function learnCommand(given: string | undefined, options: { readonly auto?: boolean }): Promise<number> {
  if (given === undefined) {
    print(listOfLessons(styleFor(process.stdout), process.stdout.columns))
    return ExitCode.pass
  }
  const { lesson, catalogue } = await findLesson(given)
  const viewer = await outsidePromises(
    () => new Viewer(lesson.title, new Keeper(catalogue, lesson.scenario), lesson.plan, lesson),
  )
  const { stdin, stdout } = process
  if (!stdin.isTTY || !stdout.isTTY) {
    if (options.auto !== true)
      throw new UsageError('no-terminal', 'A lesson needs a terminal. Use --auto to print it instead.')
    for (const paragraph of await outsidePromises(() => [...toldBy(viewer, lesson)]))
      print(wrap(paragraph, columnsOf(styleFor(process.stdout))).join('\n'))
    return ExitCode.pass
  }
  const style = styleFor(stdout)
  const player = options.auto === true ? new AutoPlay(viewer) : viewer
  const screen = {
    press: (key: string) => viewer.press(key),
    tick: () => player.tick(),
    draw: (size: { readonly columns: number; readonly rows: number }) => viewer.draw(size, style),
  }
  const signal = await outsidePromises(() => fillTerminal(screen, stdin, stdout))
  return signal === undefined ? ExitCode.pass : ExitCode.interrupted
}

/** The width of the lesson number and its padding. */
const NUMBER_WIDTH = 6
/** The minimum width of the description column. */
const MIN_ABOUT_WIDTH = 20

/** Wraps to the terminal width. Without a terminal, each lesson takes one line. */
export function listOfLessons(style: Style, columns = Infinity): string {
  const colour = colours(style)
  const titleWidth = Math.max(...[...lessons.values()].map(({ title }) => title.length))
  const aboutAt = NUMBER_WIDTH + titleWidth + 1
  const lines = [...lessons].map(([number, { title, about }]) => {
    const words = wrap(about, Math.max(MIN_ABOUT_WIDTH, columns - aboutAt))
    const head = `  ${String(number).padStart(2)}  ${colour.bold(title.padEnd(titleWidth))} `
    return head + words.join(`\n${' '.repeat(aboutAt)}`)
  })
  return ['Available lessons:', ...lines, '', 'Start one with: petrel learn 3'].join('\n')
}

/** Yields the full text of a lesson, choosing the correct answers. */
export function* toldBy(viewer: Viewer, { title }: Lesson): Generator<string> {
  yield title
  for (;;) {
    while (viewer.isOnTheWay) viewer.tick()
    const { teaching } = viewer
    yield* teaching!.story
    if (teaching!.isOver) return
    yield ''
    viewer.press(teaching!.rightKey)
  }
}
