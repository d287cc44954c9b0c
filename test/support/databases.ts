import { delimiter } from 'node:path'
import { optIn } from './services.ts'

/** The `binaries` of each PostgreSQL version to test. Tests start their own servers from them. */
export const POSTGRES_BINS = optIn('PETREL_TEST_POSTGRES_BINS')
  .split(delimiter)
  .filter((path) => path !== '')

/** The directory of `redis-server`, or an empty string if its tests are skipped. */
export const REDIS_BIN = optIn('PETREL_TEST_REDIS_BIN')

/** The `binaries` of each MySQL or MariaDB version to test. */
export const MYSQL_BINS = optIn('PETREL_TEST_MYSQL_BINS')
  .split(delimiter)
  .filter((path) => path !== '')

/** The directory of `mongod`, or an empty string if its tests are skipped. */
export const MONGODB_BIN = optIn('PETREL_TEST_MONGODB_BIN')

/** The directory of a `redis-server` of version 8.8 or later, which has all current data types. */
export const NEW_REDIS_BIN = optIn('PETREL_TEST_NEW_REDIS_BIN')
