import { LineReader } from './lines.ts'
import { Pairing } from './pairing.ts'
import type { HistoryParser, RecordedEvent, Recording } from './recording.ts'

/** Parses one line. Returns undefined for non-client events, and throws a {@link FormatError} for invalid lines. */
export type EventOfLine = (content: string, line: number) => RecordedEvent | undefined

/** Parses a history with one line per invocation or completion, in order. */
export class LineHistoryParser implements HistoryParser {
  private readonly pairing = new Pairing()
  private readonly reader: LineReader

  constructor(eventOf: EventOfLine) {
    this.reader = new LineReader((content, line) => {
      const event = eventOf(content, line)
      if (event !== undefined) this.pairing.add(event)
    })
  }

  push(text: string): void {
    this.reader.push(text)
  }

  end(): Recording {
    this.reader.end()
    return this.pairing.end()
  }
}
