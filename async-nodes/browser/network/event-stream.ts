export interface StreamEvent {
  readonly type: string
  readonly data: string
}

/** Parses `text/event-stream`, as the HTML standard defines it. One parser reads one response. */
export class EventStreamParser {
  /** The id of the last event that has ended, and the last valid `retry` field. */
  lastEventId: string
  retryMs: number | undefined
  private readonly decoder = new TextDecoder()
  private rest = ''
  private endsWithReturn = false
  private id: string
  private type = ''
  private data: string[] = []

  constructor(lastEventId: string) {
    this.lastEventId = lastEventId
    this.id = lastEventId
  }

  *read(bytes: Uint8Array): Iterable<StreamEvent> {
    const decoded = this.decoder.decode(bytes, { stream: true })
    if (decoded === '') return
    const text = this.endsWithReturn ? decoded.replace(/^\n/, '') : decoded
    this.endsWithReturn = decoded.endsWith('\r')
    const lines = (this.rest + text).split(/\r\n|\r|\n/)
    this.rest = lines.pop()!
    for (const line of lines)
      if (line === '') yield* this.endEvent()
      else this.readField(line)
  }

  private readField(line: string): void {
    const [, name, value = ''] = /^([^:]*)(?:: ?(.*))?$/s.exec(line)!
    if (name === 'data') this.data.push(value)
    else if (name === 'event') this.type = value
    else if (name === 'id' && !value.includes('\0')) this.id = value
    else if (name === 'retry' && /^\d+$/.test(value)) this.retryMs = Number(value)
  }

  private endEvent(): readonly StreamEvent[] {
    const { type, data } = this
    this.lastEventId = this.id
    this.type = ''
    this.data = []
    return data.length === 0 ? [] : [{ type: type || 'message', data: data.join('\n') }]
  }
}
