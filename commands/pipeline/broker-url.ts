import { MOST_CONFIGURATION_BYTES, readText } from '../../runtime/text/read-text.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'

export const BROKER_VARIABLE = 'PETREL_BROKER_URL'

export interface BrokerFlags {
  readonly broker?: string
  readonly brokerFile?: string
}

/** The RabbitMQ URL, or undefined for the built-in broker. */
export function brokerUrl(flags: BrokerFlags): string | undefined {
  return brokerUrlOfFlags(flags, `${BROKER_VARIABLE} or --broker-file`) ?? (process.env[BROKER_VARIABLE] || undefined)
}

/** @param privatePlaces where the command can read a URL with a password, for the error message */
export function brokerUrlOfFlags({ broker, brokerFile }: BrokerFlags, privatePlaces: string): string | undefined {
  if (brokerFile !== undefined) return readText(brokerFile, MOST_CONFIGURATION_BYTES).trim()
  if (broker !== undefined && URL.canParse(broker) && new URL(broker).password !== '')
    throw new UsageError(
      'bad-broker',
      `--broker has a password, which other users can see in the process list. Put the URL in ${privatePlaces} instead.`,
    )
  return broker
}
