"""on-moto.py SECRET_SUFFIX COMMAND...: runs a command as on an EC2 instance of moto, and prints the tags afterwards.

moto checks the signature and the role's policy. It has no instance identity document, so the metadata service is a stand-in, which
requires a session token as IMDSv2 does. Both listen on loopback.
"""
import http.server
import json
import logging
import os
import subprocess
import sys
import threading

import boto3
from moto import settings
from moto.server import ThreadedMotoServer

ENDPOINT, REGION = 'http://127.0.0.1:5000', 'eu-west-1'
logging.getLogger('werkzeug').setLevel(logging.ERROR)
ThreadedMotoServer('127.0.0.1', 5000, verbose=False).start()
ec2, iam, sts = (boto3.client(name, endpoint_url=ENDPOINT, region_name=REGION, aws_access_key_id='test', aws_secret_access_key='test')
                 for name in ('ec2', 'iam', 'sts'))
own, _ = ec2.run_instances(ImageId=ec2.describe_images()['Images'][0]['ImageId'], MinCount=2, MaxCount=2)['Instances']
role = iam.create_role(RoleName='member', AssumeRolePolicyDocument='{}')['Role']
iam.put_role_policy(RoleName='member', PolicyName='tags', PolicyDocument=json.dumps(
    {'Version': '2012-10-17', 'Statement': [{'Effect': 'Allow', 'Action': ['ec2:CreateTags', 'ec2:DescribeVolumes'], 'Resource': '*'}]}))
keys = sts.assume_role(RoleArn=role['Arn'], RoleSessionName='instance')['Credentials']
DOCUMENTS = {
    '/latest/dynamic/instance-identity/document': json.dumps({'instanceId': own['InstanceId'], 'region': REGION}, indent=2),
    '/latest/meta-data/iam/security-credentials/': 'member',
    '/latest/meta-data/iam/security-credentials/member': json.dumps(
        {'AccessKeyId': keys['AccessKeyId'], 'SecretAccessKey': keys['SecretAccessKey'] + sys.argv[1], 'Token': keys['SessionToken']}, indent=2)}


class Metadata(http.server.BaseHTTPRequestHandler):
    def respond(self, allowed, text):
        self.send_response_only(200 if allowed else 401)
        self.end_headers()
        self.wfile.write(text.encode() if allowed else b'')

    def do_PUT(self):
        self.respond('X-aws-ec2-metadata-token-ttl-seconds' in self.headers, 'session')

    def do_GET(self):
        self.respond(self.headers['X-aws-ec2-metadata-token'] == 'session', DOCUMENTS[self.path])


threading.Thread(target=http.server.HTTPServer(('127.0.0.1', 5001), Metadata).serve_forever, daemon=True).start()
settings.INITIAL_NO_AUTH_ACTION_COUNT = 0
subprocess.run(sys.argv[2:], check=True, env={
    'PATH': os.environ['PATH'], 'AWS_ENDPOINT_URL_EC2': ENDPOINT, 'AWS_EC2_METADATA_SERVICE_ENDPOINT': 'http://127.0.0.1:5001'})
settings.INITIAL_NO_AUTH_ACTION_COUNT = float('inf')
for tag in ec2.describe_tags()['Tags']:
    print(tag['ResourceType'], f"{tag['Key']}={tag['Value']}".replace(own['InstanceId'], 'OWN'))
