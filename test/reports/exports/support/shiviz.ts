export interface ShivizEvent {
  readonly host: string
  readonly clock: ReadonlyMap<string, number>
  readonly event: string
}

/** Parses a log as ShiViz does: line 1 is the regular expression for the events, and line 2 is the delimiter. */
export function readShiviz(log: string): readonly ShivizEvent[] {
  const [parser = '', delimiter, ...lines] = log.split('\n')
  if (delimiter !== '') throw new Error('a delimiter')
  return [...lines.join('\n').matchAll(new RegExp(parser, 'gm'))].map(({ groups }) => ({
    host: groups!['host']!,
    clock: new Map(Object.entries(JSON.parse(groups!['clock']!) as Record<string, number>)),
    event: groups!['event']!,
  }))
}

/** Lists errors that ShiViz rejects: a host clock that does not count up from 1, or a reference to a missing event. */
export function shivizFindings(events: readonly ShivizEvent[]): readonly string[] {
  const counts = new Map<string, number>()
  const findings: string[] = []
  for (const { host, clock, event } of events) {
    const own = (counts.get(host) ?? 0) + 1
    counts.set(host, own)
    if (clock.get(host) !== own) findings.push(`${host} counts ${clock.get(host)} at its event ${own}: ${event}`)
  }
  for (const { clock, event } of events)
    for (const [host, value] of clock)
      if (value > (counts.get(host) ?? 0)) findings.push(`${event} knows event ${value} of ${host}`)
  return findings
}
