import { lineOutput } from './line-output.ts'
import type { Log } from './log.ts'

export type LogLevel = 'debug' | 'info' | 'warn' | 'error'

/** Creates a logger that writes JSON lines to standard error. The logging library loads on first use. */
export async function jsonLog(name: string, level: LogLevel = 'info'): Promise<Log> {
  const { default: pino } = await import('pino')
  const options = { name, level, timestamp: pino.stdTimeFunctions.isoTime }
  const write = lineOutput(process.stderr, (leftOut) =>
    JSON.stringify({
      level: pino.levels.values['warn'],
      name,
      leftOut,
      msg: 'log lines were dropped because the reader was too slow',
    }),
  )
  // Write each line immediately, because the lines just before a crash matter most.
  const logger = pino(options, { write })
  return {
    info: (fields, sentence) => logger.info(fields, sentence),
    warn: (fields, sentence) => logger.warn(fields, sentence),
    error: (fields, sentence) => logger.error(fields, sentence),
  }
}
