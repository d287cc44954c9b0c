/** The settings that Petrel applies on virtual time. The server keeps their values under `_petrel.NAME`. */
export const DEFAULT_TIMEOUTS = {
  statement_timeout: '0',
  lock_timeout: '0',
  transaction_timeout: '0',
  idle_in_transaction_session_timeout: '0',
  idle_session_timeout: '0',
  deadlock_timeout: '1s',
  tcp_keepalives_idle: '0',
  tcp_keepalives_interval: '0',
  tcp_keepalives_count: '0',
  tcp_user_timeout: '0',
}

export type Timeouts = typeof DEFAULT_TIMEOUTS
export type TimeoutName = keyof Timeouts
export const TIMEOUT_NAMES = Object.keys(DEFAULT_TIMEOUTS) as readonly TimeoutName[]

const UNITS_MS: Readonly<Record<string, number>> = {
  us: 0.001,
  ms: 1,
  s: 1000,
  min: 60_000,
  h: 3_600_000,
  d: 86_400_000,
}

export function isTimeout(name: string): name is TimeoutName {
  return Object.hasOwn(DEFAULT_TIMEOUTS, name)
}

/** NaN if the server would reject the value. */
export function durationMs(value: string, defaultUnit = 'ms'): number {
  const [, amount, unit] = /^\s*([\d.]+)\s*([a-z]*)\s*$/.exec(value) ?? []
  return Math.round(Number(amount) * (UNITS_MS[unit || defaultUnit] ?? Number.NaN))
}

/** The four values of a `keep-alive` event. Zero stands for the defaults of Linux. */
export function keepAliveOf(timeouts: Timeouts): readonly number[] {
  return [
    durationMs(timeouts.tcp_keepalives_idle, 's') / 1000 || 7200,
    durationMs(timeouts.tcp_keepalives_interval, 's') / 1000 || 75,
    Number(timeouts.tcp_keepalives_count) || 9,
    durationMs(timeouts.tcp_user_timeout),
  ]
}

/** Turns off the server's own timers, whatever its configuration says. */
export function withoutRealTimeouts(majorVersion: number): Partial<Timeouts> {
  return {
    statement_timeout: '0',
    lock_timeout: '0',
    idle_in_transaction_session_timeout: '0',
    idle_session_timeout: '0',
    ...(majorVersion >= 17 && { transaction_timeout: '0' }),
  }
}
