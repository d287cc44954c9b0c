export interface ChromeTraceEvent {
  readonly ph: string
  readonly name: string
  readonly pid: number
  readonly tid: number
  readonly ts?: number
  readonly dur?: number
  readonly cat?: string
  readonly id?: number
  readonly bp?: string
}

/** Lists violations of the Trace Event Format, which specifies the required fields of each phase. */
export function chromeTraceFindings(events: readonly ChromeTraceEvent[]): readonly string[] {
  const named = new Set(events.flatMap(({ ph, name, pid }) => (ph === 'M' && name === 'process_name' ? [pid] : [])))
  const slices = new Set<string>()
  const open = new Map<string, number>()
  const findings: string[] = []
  for (const event of events) {
    const { ph, name, pid, tid, ts, dur, cat, id, bp } = event
    const report = (what: string): unknown => findings.push(`${what}: ${JSON.stringify(event)}`)
    if (typeof name !== 'string' || !named.has(pid)) report('no name, or of a process without one')
    if (ph === 'M') continue
    if (typeof ts !== 'number' || !(ts >= 0)) report('no time')
    const place = `${pid} ${tid} ${ts}`
    const key = `${ph === 's' || ph === 'f' ? 'flow' : 'bar'} ${cat} ${name} ${id}`
    if (ph === 'X') {
      if (!(dur! > 0)) report('no duration')
      if (slices.has(place)) report('two slices at one place')
      slices.add(place)
    } else if (ph === 's' || ph === 'f') {
      if (!slices.has(place)) report('an arrow without a slice')
      if (ph === 'f' && (bp !== 'e' || !open.has(key))) report('an arrow that ends and never began')
      if (ph === 's') open.set(key, ts!)
    } else if (ph === 'b') open.set(key, ts!)
    else if (ph === 'e' && !(open.get(key)! <= ts!)) report('a bar that ends before it began')
  }
  return findings
}
