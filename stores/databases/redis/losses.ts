function loss(what: string, persistence: string): string {
  return `Redis restarted without ${what} (persistence: '${persistence}'; 'always' keeps every write)`
}

/** What a restart can lose, for the trace. */
export const LOSSES = {
  none: loss('its data', 'none'),
  rdb: loss('the writes since its last snapshot', 'rdb'),
  everysec: loss('the writes since its last fsync', 'everysec'),
}
