import type { ReadStream, WriteStream } from 'node:tty'

/** A full-screen terminal application. */
export interface FullScreen {
  /** Handles a key. Returns false to quit. */
  press(key: string): boolean
  /** Called periodically. Returns true if the screen needs redrawing. */
  tick(): boolean
  /** Returns one line per row, none wider than the window. */
  draw(size: { readonly columns: number; readonly rows: number }): readonly string[]
}

/** The subset of the terminal streams that is used, so that tests can fake them. */
export type Input = Pick<ReadStream, 'on' | 'off' | 'setRawMode' | 'resume' | 'pause'>
export type Output = Pick<WriteStream, 'on' | 'off' | 'write' | 'columns' | 'rows'>

const TICK_MS = 60
/** Switches to the alternate screen, hides the cursor and disables wrapping. `LEAVE` undoes that. */
const ENTER = '\x1b[?1049h\x1b[?25l\x1b[?7l\x1b[2J'
const LEAVE = '\x1b[?7h\x1b[?25h\x1b[?1049l'
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

/**
 * Runs the application until a key or signal ends it, and restores the terminal even after an error. Returns the
 * signal, if any.
 */
export async function fillTerminal(
  screen: FullScreen,
  input: Input,
  output: Output,
): Promise<NodeJS.Signals | undefined> {
  const draw = (): void => {
    const size = { columns: output.columns || 80, rows: output.rows || 24 }
    output.write(`\x1b[H${screen.draw(size).join('\r\n')}`)
  }
  const redraw = (): void => {
    output.write('\x1b[2J')
    draw()
  }
  let leave = (): void => undefined
  try {
    return await new Promise<NodeJS.Signals | undefined>((end, fail) => {
      const guarded = (work: () => void) => (): void => {
        try {
          work()
        } catch (error) {
          fail(error as Error)
        }
      }
      const onData = (data: Buffer): void =>
        guarded(() => {
          for (const key of keysOf(String(data)))
            if (!screen.press(key)) return end(key === 'ctrl-c' ? 'SIGINT' : undefined)
          draw()
        })()
      const onSize = guarded(redraw)
      const timer = setInterval(
        guarded(() => void (screen.tick() && draw())),
        TICK_MS,
      )
      const onSignal = (signal: NodeJS.Signals): void => end(signal)
      leave = () => {
        clearInterval(timer)
        input.off('data', onData)
        output.off('resize', onSize)
        for (const signal of SIGNALS) process.off(signal, onSignal)
        process.off('exit', leave)
        input.setRawMode(false)
        input.pause()
        output.write(LEAVE)
      }
      process.on('exit', leave)
      for (const signal of SIGNALS) process.on(signal, onSignal)
      input.on('data', onData)
      // The end of input means that the terminal has closed.
      input.on('end', () => end('SIGHUP'))
      output.on('resize', onSize)
      input.setRawMode(true)
      input.resume()
      output.write(ENTER)
      guarded(draw)()
    })
  } finally {
    leave()
  }
}

const NAMES: Readonly<Record<string, string>> = {
  '\x03': 'ctrl-c',
  '\t': 'tab',
  '\r': 'enter',
  '\n': 'enter',
  '\x7f': 'backspace',
  '\b': 'backspace',
  '\x1b': 'escape',
  '\x1b[A': 'up',
  '\x1b[B': 'down',
  '\x1b[C': 'right',
  '\x1b[D': 'left',
  '\x1bOA': 'up',
  '\x1bOB': 'down',
  '\x1bOC': 'right',
  '\x1bOD': 'left',
}

/** Splits terminal input into keys, giving names to the special ones. */
export function keysOf(data: string): readonly string[] {
  // oxlint-disable-next-line no-control-regex -- terminals send control characters
  return (data.match(/\x1b(?:\[[0-9;?]*[ -/]*[@-~]|O[A-Z])|[\s\S]/gu) ?? []).map((key) => NAMES[key] ?? key)
}
