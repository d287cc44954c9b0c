/** What the services of a Compose project have in common, whatever their image. */
import { START_PERIOD_MS } from '../cluster/start-period.ts'

/** By default Docker keeps all of a container's output, and a DHT node logs every request that it forwards. */
export const LOGGING = { driver: 'json-file', options: { 'max-size': '10m', 'max-file': '3' } }

export const UNPRIVILEGED = { cap_drop: ['ALL'], security_opt: ['no-new-privileges'] }

/** Each check starts a process, so they are infrequent. */
export function healthCheck(command: readonly string[]): object {
  return { test: ['CMD', ...command], interval: '10s', timeout: '10s', start_period: `${START_PERIOD_MS / 1_000}s` }
}
