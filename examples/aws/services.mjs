const env = {
  AWS_ENDPOINT_URL: 'http://aws:4566',
  AWS_REGION: 'us-east-1',
  AWS_ACCESS_KEY_ID: 'test',
  AWS_SECRET_ACCESS_KEY: 'test',
  AWS_EC2_METADATA_DISABLED: 'true',
}

export const servicesFor = (run, version) => ({
  // fauxqs keeps its data in memory, so a restart would lose what AWS keeps.
  aws: { run: './aws.mjs', faults: false, ready: /^ready/ },
  api: { run, env: { ...env, VERSION: version }, dependsOn: ['aws'] },
})
