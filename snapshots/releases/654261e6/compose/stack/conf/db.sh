read greeting < /run/secrets/greeting
sleep 1
: > /scratch/ready
echo "> $HOSTNAME $(stat -c %u:%g /scratch/ready) $1, $2, $OWNER, $SIZE $LEVEL $greeting"
exec sleep 999
