/** Script-style tests for vitest, jest and node:test: `import { simulation } from 'petrel/testing'`. */
import { liftVitestTimeout } from './test-runner.ts'

export type {
  OperationOptions,
  OperationOutcome,
  OperationResponse,
  OperationsSetup,
} from '../../service-checks/search/types.ts'
export type { RouteResult } from '../../service-checks/results/check-result.ts'
export type {
  OperationFinding,
  OperationsResult,
  ReportedFinding,
} from '../../service-checks/results/operation-results.ts'
export type { JourneysSetup, RequestSigner, RequestToSign } from '../../service-checks/journeys/check/types.ts'
export type { JourneysResult } from '../../service-checks/results/journey-results.ts'
export {
  checkJourneys,
  checkOperations,
  defineJourneys,
  defineOperations,
  defineSimulation,
  simulation,
  type RunOptions,
} from './simulation.ts'
export { httpFake, type FakeResponses } from '../../service-checks/script/fakes/http-fake.ts'
export type { MswHandler } from '../../service-checks/script/fakes/msw.ts'
export type { FakeReply, FakeRequest, FakeRoutes } from '../../service-checks/script/fakes/routes.ts'
export { smtp } from '../../service-checks/script/fakes/smtp.ts'
export { mongodb, type MongodbOptions } from '../../stores/databases/mongodb/mongodb.ts'
export { mysql, type MysqlOptions } from '../../stores/databases/mysql/mysql.ts'
export { postgres, type PostgresDatabase, type PostgresOptions } from '../../stores/databases/postgres/postgres.ts'
export { rabbitmq, type QueuedMessage, type RabbitmqOptions } from '../../stores/rabbitmq/rabbitmq.ts'
export { redis, type RedisOptions } from '../../stores/databases/redis/redis.ts'
export type { Database, DatabaseOptions, RedisPersistence, SetUpOptions } from '../../stores/databases/types.ts'
export type { ExternalServerOptions } from '../../stores/databases/types.ts'
export type { SimulationSummary } from '../../service-checks/results/simulation-summary.ts'
export { SimulationFailure } from '../vitest/failure.ts'
export type { ServiceProvider } from '../../stores/contract/service-provider.ts'
export type {
  Duration,
  FakeService,
  FaultGroup,
  FaultOptions,
  ReceivedMail,
  ServiceHandle,
  ServiceOptions,
  ServiceRequest,
  Simulation,
  SimulationBody,
  SimulationSetup,
  StepFilter,
  StepSelector,
} from '../../service-checks/script/types.ts'
import { watchProjectFiles } from '../vitest/watch-mode.ts'

liftVitestTimeout()
watchProjectFiles()
