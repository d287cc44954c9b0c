import { UsageError } from '../../sim/validation/usage-error.ts'

export interface RedisAddress {
  /** The full URL. It may contain a password, so never print it. */
  readonly url: string
  /** The URL without credentials, for display. */
  readonly shown: string
}

const EXAMPLE = 'redis://127.0.0.1:6379'

/** Reads the address from `--redis` or from the environment, which hides a password from other users of the host. */
export function redisAddress(given: string | undefined): RedisAddress {
  const url = given ?? process.env['PETREL_REDIS_URL']
  if (url === undefined || url === '')
    throw new UsageError('no-redis', `No Redis address was given. Use --redis ${EXAMPLE} or set PETREL_REDIS_URL.`)
  const source = given === undefined ? 'PETREL_REDIS_URL' : '--redis'
  const parsed = URL.canParse(url) ? new URL(url) : undefined
  const isRedis = parsed !== undefined && /^rediss?:$/.test(parsed.protocol)
  if (!isRedis || parsed.hostname === '' || !/^(?:\/\d*)?$/.test(parsed.pathname))
    throw new UsageError(
      'bad-redis-url',
      `${source} is not a valid Redis URL. Examples: ${EXAMPLE}, rediss://host:6379 or ${EXAMPLE}/1.`,
    )
  if (given !== undefined && (parsed.password !== '' || parsed.searchParams.has('password')))
    throw new UsageError(
      'bad-redis-url',
      '--redis has a password, which other users can see in the process list. Put the URL in PETREL_REDIS_URL instead.',
    )
  return { url, shown: `${parsed.protocol}//${parsed.hostname}:${parsed.port || '6379'}${parsed.pathname}` }
}
