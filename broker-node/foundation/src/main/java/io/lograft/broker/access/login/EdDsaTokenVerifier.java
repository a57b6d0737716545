package io.lograft.broker.access.login;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jose.crypto.impl.BaseJWSProvider;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.KeyType;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.Base64URL;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * Verifies the EdDSA signatures (RFC 8037) of OAuth tokens for the Nimbus library, using the JDK. Nimbus's own
 * implementation needs Google Tink.
 */
final class EdDsaTokenVerifier extends DefaultJWSVerifierFactory {
    private static final String ALGORITHM = "EdDSA";

    /** The bytes before a raw public key in its X.509 form (RFC 8410). */
    private static final Map<Curve, String> KEY_PREFIXES =
            Map.of(Curve.Ed25519, "302a300506032b6570032100", Curve.Ed448, "3043300506032b6571033a00");

    static boolean isUsedBy(JWSHeader header) {
        return JWSAlgorithm.Family.ED.contains(header.getAlgorithm());
    }

    /** The published keys that may have signed a token with this header. */
    static List<PublicKey> keys(JWKSource<SecurityContext> published, JWSHeader header) throws KeySourceException {
        JWKMatcher fitting = new JWKMatcher.Builder()
                .keyType(KeyType.OKP)
                .keyID(header.getKeyID())
                .keyUses(KeyUse.SIGNATURE, null)
                .curves(KEY_PREFIXES.keySet())
                .build();
        List<PublicKey> keys = new ArrayList<>();
        for (JWK key : published.get(new JWKSelector(fitting), null)) {
            keys.add(publicKey(key.toOctetKeyPair()));
        }
        return keys;
    }

    private static PublicKey publicKey(OctetKeyPair key) throws KeySourceException {
        HexFormat hex = HexFormat.of();
        byte[] encoded = hex.parseHex(KEY_PREFIXES.get(key.getCurve()) + hex.formatHex(key.getDecodedX()));
        try {
            return KeyFactory.getInstance(ALGORITHM).generatePublic(new X509EncodedKeySpec(encoded));
        } catch (GeneralSecurityException malformed) {
            throw new KeySourceException("the key " + key.getKeyID() + " is malformed", malformed);
        }
    }

    @Override
    public JWSVerifier createJWSVerifier(JWSHeader header, Key key) throws JOSEException {
        return isUsedBy(header) ? new EdwardsVerifier((PublicKey) key) : super.createJWSVerifier(header, key);
    }

    private static final class EdwardsVerifier extends BaseJWSProvider implements JWSVerifier {
        private final PublicKey key;

        EdwardsVerifier(PublicKey key) {
            super(JWSAlgorithm.Family.ED);
            this.key = key;
        }

        @Override
        public boolean verify(JWSHeader header, byte[] signed, Base64URL signature) throws JOSEException {
            if (header.getCriticalParams() != null
                    && !header.getCriticalParams().isEmpty()) {
                // RFC 7515 forbids accepting a token with a critical parameter that is not understood.
                return false;
            }
            try {
                Signature check = Signature.getInstance(ALGORITHM);
                check.initVerify(key);
                check.update(signed);
                return check.verify(signature.decode());
            } catch (GeneralSecurityException malformed) {
                throw new JOSEException("the signature is malformed", malformed);
            }
        }
    }
}
