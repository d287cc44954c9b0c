import type { NodeId, PlainData } from '../../sim/machine/machine.ts'
import { colours } from '../../reports/text/style.ts'
import { plural } from '../../reports/text/words.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import { type LogLine, noteOf } from '../../systems/cluster/log-line.ts'
import { lineOutput } from '../../runtime/log/line-output.ts'
import { formatAddress } from '../../runtime/net/addresses/address-text.ts'
import type { ProcessChange } from '../../runtime/supervisor/supervisor.ts'
import { printable } from '../../systems/cluster/printable.ts'

/** A slow reader must not block the servers, so lines are dropped instead. */
const missing = (leftOut: number): string =>
  `(${plural(leftOut, 'line')} dropped because the output was not read in time)`
const printChange = lineOutput(process.stdout, missing)
/** Lines of the servers' own logs. */
export const tellLog = lineOutput(process.stderr, missing)

/** A status message, printed after the server's name. */
export interface Words {
  readonly colour: 'green' | 'red' | 'yellow' | 'cyan'
  readonly text: string
}

export function changeWords(change: ProcessChange): Words | undefined {
  const { status } = change
  const how = howEnded(change)
  if (status === 'restarting') return { colour: 'red', text: `${how}; starts again` }
  return status === 'given up' ? { colour: 'red', text: `${how}; stays down` } : undefined
}

function howEnded({ reason, exit }: ProcessChange): string {
  if (reason === null) return ''
  if (exit?.signal) return `was killed (${exit.signal})`
  return exit?.code === 0 ? 'ended' : `ended (${reason})`
}

/** Formats a note for the user, or returns undefined to hide it. */
type Headline = (event: string, detail: PlainData) => string | undefined

function logWords(headlineOf: Headline, server: NodeId, line: LogLine): Words | undefined {
  if (line.kind === 'words') {
    // The line is already prefixed with the server's name.
    const text = line.text.startsWith(`${server} `) ? line.text.slice(server.length + 1) : line.text
    return text === '' ? undefined : { colour: 'yellow', text }
  }
  if (line.message === 'started') return { colour: 'green', text: `is up${placeOf(line.fields)}` }
  if ('recording' in line.fields || 'warning' in line.fields) return { colour: 'yellow', text: line.message }
  const note = noteOf(line)
  const headline = note === undefined ? undefined : headlineOf(note.event, note.detail)
  return headline === undefined ? undefined : { colour: 'cyan', text: headline }
}

function placeOf({ listening, pid }: Readonly<Record<string, unknown>>): string {
  const [address] = listening as readonly { readonly host: string; readonly port: number }[]
  return `${address === undefined ? '' : ` at ${formatAddress(address)}`}, process ${String(pid)}`
}

export function tellLine(width: number, headlineOf: Headline, server: NodeId, line: LogLine): void {
  const words = logWords(headlineOf, server, line)
  if (words !== undefined) tell(width, server, words)
}

export function tell(width: number, server: NodeId, { colour, text }: Words): void {
  printChange(`${server.padEnd(width)}  ${colours(styleFor(process.stdout))[colour](printable(text))}\n`)
}
