/** Script-style tests for vitest, jest and node:test: `import { simulation } from 'petrel/testing'`. */
import { liftVitestTimeout } from './test-runner.ts'

export type {
  OperationOptions,
  OperationOutcome,
  OperationResponse,
  OperationsSetup,
} from '../../services/operations/types.ts'
export type { RouteGap, RouteResult, RouteStatus } from '../../checks/check-result.ts'
export type { Cause as FindingCause, Remedy } from '../../checks/finding-cause.ts'
export type { OperationFinding, OperationsResult, ReportedFinding } from '../../checks/operation-results.ts'
export type { JourneysSetup, RequestSigner, RequestToSign } from '../../services/journeys/check/types.ts'
export type { JourneysResult } from '../../checks/journey-results.ts'
export {
  checkJourneys,
  checkOperations,
  defineJourneys,
  defineOperations,
  defineSimulation,
  simulation,
  type RunOptions,
} from './simulation.ts'
export { httpFake, type FakeResponses } from '../../services/fakes/http-fake.ts'
export type { MswHandler } from '../../services/fakes/msw.ts'
export type { FakeReply, FakeRequest, FakeRoutes } from '../../services/fakes/routes.ts'
export { smtp } from '../../services/fakes/smtp.ts'
export { mongodb, type MongodbOptions } from '../../servers/databases/mongodb/mongodb.ts'
export { mysql, type MysqlOptions } from '../../servers/databases/mysql/mysql.ts'
export { postgres, type PostgresDatabase, type PostgresOptions } from '../../servers/databases/postgres/postgres.ts'
export { rabbitmq, type QueuedMessage, type RabbitmqOptions } from '../../servers/rabbitmq/rabbitmq.ts'
export { redis, type RedisOptions } from '../../servers/databases/redis/redis.ts'
export type { Database, DatabaseOptions, RedisPersistence, SetUpOptions } from '../../servers/databases/types.ts'
export type { SimulationSummary } from '../../explore/coverage.ts'
export { SimulationFailure } from '../vitest/failure.ts'
export type { QueryContext, RequestLabel, ServiceProvider } from '../../services/script/service-provider.ts'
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
} from '../../services/script/types.ts'
import { watchProjectFiles } from '../vitest/watch-mode.ts'

liftVitestTimeout()
watchProjectFiles()
