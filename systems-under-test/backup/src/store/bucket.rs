//! The objects of a store in memory, and what each request does to them.

use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;
use stormglass_kit::{Setup, crc32c};

use super::request::CONFLICT;
use super::{Body, Condition, Object, Request, Response, StoreBug, StoreSettings, Tag};

/// With more unfinished uploads, the oldest is aborted.
const UPLOADS_MAX: usize = 32;

#[derive(Clone, Debug)]
pub(super) struct Bucket {
    setup: Setup<StoreSettings, StoreBug>,
    objects: SortedMap<String, Versions>,
    /// The unfinished uploads, the oldest first.
    uploads: Vec<Upload>,
}

#[derive(Clone, Debug, Default)]
struct Upload {
    id: u64,
    parts: SortedMap<u32, Body>,
    /// The hashes of the keys of the objects that were deleted since it began.
    deleted: Vec<u32>,
    /// Whether a conflict has ended it. It keeps its place in the list, because the journal does not record conflicts.
    aborted: bool,
}

#[derive(Clone, Default)]
struct Versions {
    /// Empty if the object is deleted.
    all: Vec<Object>,
    /// From this time on, listings show that the object was created or deleted.
    listed_at: Time,
}

impl std::fmt::Debug for Versions {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} versions", self.all.len())
    }
}

impl Bucket {
    pub(super) const fn new(setup: Setup<StoreSettings, StoreBug>) -> Bucket {
        Bucket { setup, objects: SortedMap::new(), uploads: Vec::new() }
    }

    pub(super) fn versions(&self, key: &str) -> &[Object] {
        self.objects.get(key).map_or(&[], |versions| &versions.all)
    }

    pub(super) fn satisfies(&self, key: &str, condition: Condition) -> bool {
        let latest = self.versions(key).last();
        match condition {
            Condition::Always => true,
            Condition::Absent => latest.is_none() || self.setup.has(StoreBug::IfAbsentIgnored),
            Condition::Matches(tag) => latest.is_some_and(|object| object.tag.checksum == tag.checksum),
        }
    }

    /// Executes a request. Listings show its effect from `listed_at` on.
    pub(super) fn execute(&mut self, request: &Request, now: Time, listed_at: Time) -> Response {
        match request {
            Request::Get { key, version } => {
                self.get(key, *version).cloned().map_or(Response::NotFound, Response::Found)
            }
            Request::Put { body, checksum, .. } | Request::PutPart { body, checksum, .. }
                if body.checksum() != *checksum && !self.setup.has(StoreBug::TruncatedBodyAccepted) =>
            {
                Response::BadChecksum
            }
            Request::Put { key, condition, .. } if !self.satisfies(key, *condition) => self.refusal(key),
            Request::Put { key, body, .. } => self.put(key, body.clone(), listed_at),
            Request::PutPart { upload, part, body, .. } => self.put_part(*upload, *part, body),
            Request::Complete { key, condition, .. }
                if !self.satisfies(key, *condition)
                    && !self.setup.has(StoreBug::MultipartIgnoresCondition) =>
            {
                self.refusal(key)
            }
            Request::Complete {
                key, upload, condition: Condition::Absent | Condition::Matches(_), ..
            } if self
                .upload(*upload)
                .is_some_and(|upload| upload.deleted.contains(&crc32c(key.as_bytes()))) =>
            {
                self.conflict(request)
            }
            Request::Complete { key, upload, parts, .. } => match self.join(*upload, parts) {
                Some(body) => self.put(key, body, listed_at),
                None => Response::NotFound,
            },
            Request::Delete(keys) => self.delete(keys, now, listed_at),
            Request::List { prefix, from } => self.list(prefix, from, now),
        }
    }

    /// Refuses a conditional write that conflicts with a concurrent change, and ends its upload.
    pub(super) fn conflict(&mut self, request: &Request) -> Response {
        if let Request::Complete { upload: id, .. } = request
            && let Some(upload) = self.uploads.iter_mut().find(|upload| upload.id == *id)
        {
            upload.aborted = true;
        }
        CONFLICT
    }

    /// The response to a write whose condition is false.
    fn refusal(&self, key: &str) -> Response {
        if self.versions(key).is_empty() { Response::NotFound } else { Response::PreconditionFailed }
    }

    fn upload(&self, id: u64) -> Option<&Upload> {
        self.uploads.iter().find(|upload| upload.id == id && !upload.aborted)
    }

    fn get(&self, key: &str, version: Option<u32>) -> Option<&Object> {
        match version.filter(|_| !self.setup.has(StoreBug::VersionIgnored)) {
            Some(version) => self.versions(key).get(version.checked_sub(1)? as usize),
            None => self.versions(key).last(),
        }
    }

    fn put(&mut self, key: &str, body: Body, listed_at: Time) -> Response {
        let versions = self.objects.entry(key.to_owned()).or_default();
        if versions.all.is_empty() {
            versions.listed_at = listed_at;
        }
        let tag = Tag { version: versions.all.len() as u32 + 1, checksum: body.checksum() };
        versions.all.push(Object { tag, body });
        Response::Stored(tag)
    }

    fn put_part(&mut self, upload: u64, part: u32, body: &Body) -> Response {
        let position = self.uploads.iter().position(|open| open.id == upload).unwrap_or_else(|| {
            if self.uploads.len() == UPLOADS_MAX {
                self.uploads.remove(0);
            }
            self.uploads.push(Upload { id: upload, ..Upload::default() });
            self.uploads.len() - 1
        });
        let stored = self.uploads[position].parts.entry(part).or_default();
        if !self.setup.has(StoreBug::RepeatedPartAppended) {
            stored.0.clear();
        }
        stored.0.extend_from_slice(&body.0);
        Response::Done
    }

    /// Ends an upload and returns its content. Changes nothing if a part is missing.
    fn join(&mut self, upload: u64, parts: &[u32]) -> Option<Body> {
        let (stored, mut body) = (&self.upload(upload)?.parts, Body::default());
        for part in parts {
            body.0.extend_from_slice(&stored.get(part)?.0);
        }
        self.uploads.retain(|open| open.id != upload);
        Some(body)
    }

    fn delete(&mut self, keys: &[String], now: Time, listed_at: Time) -> Response {
        self.objects.retain(|key, versions| {
            if !versions.all.is_empty() && keys.contains(key) {
                *versions = Versions { all: Vec::new(), listed_at };
                self.uploads.iter_mut().for_each(|upload| upload.deleted.push(crc32c(key.as_bytes())));
            }
            !versions.all.is_empty() || now < versions.listed_at
        });
        Response::Done
    }

    fn list(&self, prefix: &str, from: &str, now: Time) -> Response {
        let mut keys = Vec::new();
        for (key, versions) in &self.objects {
            let listed =
                if now < versions.listed_at { versions.all.is_empty() } else { !versions.all.is_empty() };
            let reached = if self.setup.has(StoreBug::PageSkipsKey) { **key > *from } else { **key >= *from };
            if listed && reached && key.starts_with(prefix) {
                if keys.len() == self.setup.settings.page_size as usize {
                    return Response::Page { keys, next: Some(key.clone()) };
                }
                keys.push(key.clone());
            }
        }
        Response::Page { keys, next: None }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn bucket() -> Bucket {
        Bucket::new(Setup { settings: StoreSettings::default(), bug: None })
    }

    #[test]
    fn listings_lag_behind_reads() {
        let (mut bucket, at) = (bucket(), Time::from_nanos);
        let listed = |bucket: &Bucket, now| {
            bucket.list("", "", at(now)) != Response::Page { keys: vec![], next: None }
        };
        bucket.put("a", Body::default(), at(5));
        assert!(bucket.get("a", None).is_some() && !listed(&bucket, 4) && listed(&bucket, 5));
        bucket.delete(&["a".to_owned()], at(6), at(9));
        assert!(bucket.get("a", Some(1)).is_none() && listed(&bucket, 8) && !listed(&bucket, 9));
    }

    #[test]
    fn an_upload_completes_once_and_only_with_all_parts() {
        let mut bucket = bucket();
        bucket.put_part(7, 1, &Body(vec![2]));
        assert_eq!(bucket.join(7, &[0, 1]), None);
        bucket.put_part(7, 0, &Body(vec![1]));
        assert_eq!(bucket.join(7, &[0, 1]), Some(Body(vec![1, 2])));
        assert_eq!(bucket.join(7, &[0, 1]), None);
    }

    fn write(bucket: &mut Bucket, byte: u8, condition: Condition) -> Response {
        let (key, body) = ("a".to_owned(), Body(vec![byte]));
        execute(bucket, &Request::Put { key, checksum: body.checksum(), body, condition })
    }

    fn execute(bucket: &mut Bucket, request: &Request) -> Response {
        bucket.execute(request, Time::ZERO, Time::ZERO)
    }

    #[test]
    fn a_tag_matches_whenever_the_object_has_its_content() {
        let mut bucket = bucket();
        let Response::Stored(tag) = write(&mut bucket, 1, Condition::Absent) else { panic!() };
        write(&mut bucket, 2, Condition::Always);
        assert_eq!(write(&mut bucket, 3, Condition::Matches(tag)), Response::PreconditionFailed);
        write(&mut bucket, 1, Condition::Always);
        assert!(matches!(write(&mut bucket, 3, Condition::Matches(tag)), Response::Stored(_)));
        execute(&mut bucket, &Request::Delete(vec!["a".to_owned()]));
        assert_eq!(write(&mut bucket, 4, Condition::Matches(tag)), Response::NotFound);
    }

    #[test]
    fn a_deletion_during_a_conditional_upload_ends_it_with_a_conflict() {
        let mut bucket = bucket();
        let complete = |upload| Request::Complete {
            key: "a".to_owned(),
            upload,
            parts: vec![0],
            condition: Condition::Absent,
        };
        write(&mut bucket, 1, Condition::Always);
        bucket.put_part(7, 0, &Body(vec![2]));
        execute(&mut bucket, &Request::Delete(vec!["a".to_owned()]));
        assert_eq!(execute(&mut bucket, &complete(7)), CONFLICT);
        assert_eq!(execute(&mut bucket, &complete(7)), Response::NotFound);
        bucket.put_part(8, 0, &Body(vec![2]));
        assert!(matches!(execute(&mut bucket, &complete(8)), Response::Stored(_)));
    }

    #[test]
    fn the_oldest_unfinished_upload_is_aborted() {
        let mut bucket = bucket();
        for upload in 0..=UPLOADS_MAX as u64 {
            bucket.put_part(upload, 0, &Body::default());
        }
        assert!(bucket.join(0, &[0]).is_none() && bucket.join(1, &[0]).is_some());
    }
}
