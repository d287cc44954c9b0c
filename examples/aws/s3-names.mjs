// Reserves a user name with a conditional write. If S3's response is lost, the SDK retries, and the retry fails because
// the first attempt succeeded.
import { createServer } from 'node:http'
import { S3 } from '@aws-sdk/client-s3'

const s3 = new S3({ forcePathStyle: true })

async function reserve(name, user) {
  const object = { Bucket: 'names', Key: name }
  try {
    await s3.putObject({ ...object, Body: user, IfNoneMatch: '*' })
    return 201
  } catch (error) {
    if (error.name !== 'PreconditionFailed') throw error
    if (process.env.VERSION === 'bug') return 409
    const { Body } = await s3.getObject(object)
    return (await Body.transformToString()) === user ? 201 : 409
  }
}

createServer(async (request, response) => {
  const [, name, user] = request.url.split('/')
  response.writeHead(await reserve(name, user).catch(() => 503)).end()
}).listen(3000)
