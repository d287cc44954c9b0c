/**
 * Fetches without keep-alive. A test that runs a command synchronously blocks the event loop, so it could miss the
 * server closing an idle connection and then try to reuse it.
 */
export function fetchOnce(url: string, options: RequestInit = {}): Promise<Response> {
  const headers = new Headers(options.headers)
  headers.set('connection', 'close')
  return fetch(url, { ...options, headers })
}
