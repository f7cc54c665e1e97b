/**
 * The program that reads and cleans a folder of the bucket. It runs in the plugin's container, which has Python and Barman.
 * It fetches the bucket's Secrets with the pod's own token, as the plugin does, so they never leave the pod.
 * Its one argument is a `Job` as JSON, and it prints JSON.
 */
export const PROGRAM = String.raw`
import base64, contextlib, http.client, json, os, re, signal, ssl, subprocess, sys

ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount/'

def read_secret(name, key):
    trust = ssl.create_default_context(cafile=ACCOUNT + 'ca.crt')
    # The authority of an older Kubernetes cluster lacks an extension that Python 3.13 asks for.
    trust.verify_flags &= ~ssl.VERIFY_X509_STRICT
    host, port = os.environ['KUBERNETES_SERVICE_HOST'], int(os.environ['KUBERNETES_SERVICE_PORT'])
    api = http.client.HTTPSConnection(host, port, context=trust)
    path = '/api/v1/namespaces/%s/secrets/%s' % (open(ACCOUNT + 'namespace').read(), name)
    api.request('GET', path, headers={'Authorization': 'Bearer ' + open(ACCOUNT + 'token').read()})
    data = json.load(api.getresponse()).get('data', {})
    if key not in data:
        raise Exception('the pod cannot read %s of the Secret %s' % (key, name))
    return base64.b64decode(data[key]).decode()

def find_last_wal(bucket, catalog):
    folders = [each for each in bucket.list_bucket(catalog.wal_prefix + '/') if each.endswith('/')]
    for folder in sorted(folders, reverse=True):
        names = re.findall(r'/([0-9A-F]{24})(?:\.(?!partial)\w+)?$', '\n'.join(bucket.list_bucket(folder)), re.M)
        if names:
            return max(names)

def list_folder(bucket, catalog, job):
    backups = [
        {'id': id, 'status': each.status, 'end': each.end_time and each.end_time.isoformat()}
        for id, each in sorted(catalog.get_backup_list().items())
    ]
    if catalog.unreadable_backups:
        raise Exception('the record of the base backup %s cannot be read' % catalog.unreadable_backups[0])
    return {'backups': backups, 'lastWal': find_last_wal(bucket, catalog)}

# S3 keeps the parts of an unfinished upload, though it lists no file. Barman leaves them.
def abort_uploads(bucket, prefix):
    s3 = bucket.s3.meta.client
    for page in s3.get_paginator('list_multipart_uploads').paginate(Bucket=bucket.bucket_name, Prefix=prefix):
        for each in page.get('Uploads', []):
            s3.abort_multipart_upload(Bucket=bucket.bucket_name, Key=each['Key'], UploadId=each['UploadId'])

def delete_backups(bucket, catalog, job):
    result = {}
    for id in job['ids']:
        try:
            if hasattr(bucket, 's3'):
                abort_uploads(bucket, '%s/%s/' % (catalog.prefix.lstrip('/'), id))
        except Exception as error:
            if 'AccessDenied' not in str(error):
                raise
            result['hasLeftParts'] = True
        subprocess.run(['barman-cloud-backup-delete', '--backup-id', id] + job['args'], stdout=sys.stderr, check=True)
    return result

# After a failed upload, Barman can record the failure and then hang on its way out. The process has the backup's name as an argument.
def end_hung(bucket, catalog, job):
    failed = {each.backup_name: each for each in catalog.get_backup_list().values() if each.status == 'FAILED'}
    errors = set()
    for pid in filter(str.isdigit, os.listdir('/proc')):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            words = open('/proc/%s/cmdline' % pid, errors='replace').read().split('\0')
            names = failed.keys() & words
            if names and 'barman-cloud-backup' in map(os.path.basename, words[:2]):
                os.kill(int(pid), signal.SIGKILL)
                errors.add(failed[names.pop()].error)
    return sorted(errors)

try:
    job = json.loads(sys.argv[1])
    # The end of a kubectl exec does not end its program, and a bucket can hang.
    signal.alarm(job['seconds'])
    os.environ.update(job['env'])
    os.environ.update({variable: read_secret(**source) for variable, source in job['secrets'].items()})
    from barman.clients.cloud_backup_list import parse_arguments
    from barman.cloud import CloudBackupCatalog
    from barman.cloud_providers import get_cloud_interface
    config = parse_arguments(job['args'])
    bucket = get_cloud_interface(config)
    act = {'list': list_folder, 'delete': delete_backups, 'end-hung': end_hung}[job['act']]
    print(json.dumps(act(bucket, CloudBackupCatalog(bucket, config.server_name), job)))
except Exception as error:
    sys.exit('error: %s' % error)
`;
