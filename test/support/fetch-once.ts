/**
 * A request on a connection of its own. A test that waits for a command handles no events meanwhile, so it would miss
 * that the server has closed an idle connection, and use it again.
 */
export function fetchOnce(url: string, options: RequestInit = {}): Promise<Response> {
  const headers = new Headers(options.headers)
  headers.set('connection', 'close')
  return fetch(url, { ...options, headers })
}
